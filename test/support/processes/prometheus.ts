/** A real Prometheus that scrapes some servers twice a second, with the rules of `deploy/monitoring`. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

import { freePort } from './free-port.ts';
import { until } from './program.ts';

export interface Sample {
  readonly metric: Readonly<Record<string, string>>;
  readonly value: readonly [at: number, value: string];
}

export interface Rule {
  readonly name: string;
  readonly query: string;
}

export class Prometheus {
  readonly #dir = mkdtempSync(join(tmpdir(), 'piazza-prometheus-'));
  #address = '';
  #child: ChildProcess | undefined;

  /** `targets`: HOST:HTTP_PORT. Resolves when it answers, which is some seconds before it scrapes. */
  async start(targets: readonly string[]): Promise<void> {
    const config = {
      global: { scrape_interval: '500ms' },
      rule_files: [resolve('deploy/monitoring/alerts.yml')],
      scrape_configs: [{ job_name: 'piazza', static_configs: [{ targets }] }],
    };
    // JSON is YAML, too.
    writeFileSync(join(this.#dir, 'prometheus.yml'), JSON.stringify(config));
    this.#address = `127.0.0.1:${await freePort()}`;
    const args = [
      '--config.file=prometheus.yml',
      '--storage.tsdb.path=data',
      `--web.listen-address=${this.#address}`,
    ];
    const child = spawn('prometheus', args, { cwd: this.#dir, stdio: ['ignore', 'ignore', 'pipe'] });
    this.#child = child;
    process.once('exit', () => child.kill('SIGKILL'));
    let log = '';
    child.stderr.on('data', (text) => (log += text));
    await until('Prometheus answers', async () => (await this.rules()).length > 0, { now: () => log });
  }

  async end(): Promise<void> {
    if (this.#child?.kill('SIGKILL') === true) await once(this.#child, 'close');
    rmSync(this.#dir, { recursive: true, force: true });
  }

  async rules(): Promise<readonly Rule[]> {
    return (await this.#ask('rules')).groups.flatMap(({ rules }) => rules);
  }

  async query(query: string): Promise<readonly Sample[]> {
    return (await this.#ask(`query?query=${encodeURIComponent(query)}`)).result;
  }

  async #ask(path: string) {
    const { data, error } = await (await fetch(`http://${this.#address}/api/v1/${path}`)).json();
    if (error !== undefined) throw new Error(`${path}: ${error}`);
    return data;
  }
}
