/**
 * An archiver's password and certificates. They are reloaded after a failed connection, since they may be rotated
 * during the months that an archiver runs.
 */
import { X509Certificate } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { createSecureContext } from 'node:tls';

import { withServer } from '../../cli/default-server.ts';
import { type Global, type Settings, settingsOf } from '../../cli/settings.ts';
import type { World } from '../../cli/world.ts';
import { UsageError } from '../../client/errors.ts';
import { codeOf } from '../../common/util/thrown.ts';

export class Login {
  settings: Settings;
  readonly #readAgain: () => Promise<Settings>;

  private constructor(settings: Settings, readAgain: () => Promise<Settings>) {
    this.settings = settings;
    this.#readAgain = readAgain;
  }

  static async read(args: Global, world: World): Promise<Login> {
    const texts = new Map<string, string>();
    const readText: World['readText'] = async (path, encoding) => {
      const before = texts.get(path);
      // Keep the previous contents for a pipe, which can be read only once, and for an empty file, which is probably
      // being rewritten.
      if (before !== undefined && !(await hasContents(path))) return before;
      const text = await world.readText(path, encoding);
      if (before !== undefined && text.trim() === '') return before;
      texts.set(path, text);
      return text;
    };
    const settings = await withServer(await settingsOf(args, { ...world, readText }), world);
    return new Login(settings, () => settingsOf(args, { ...world, readText, complain: () => undefined }));
  }

  /** Reads the credentials again. If the new ones are unusable, the old ones stay. TLS is never turned off. */
  async renew(): Promise<void> {
    try {
      const { password, spacedPassword, tls = this.settings.tls } = await this.#readAgain();
      if (tls !== undefined) createSecureContext(tls);
      // `createSecureContext` accepts a truncated CA certificate, so parse it too.
      if (typeof tls?.ca === 'string' && tls.ca !== this.settings.tls?.ca) new X509Certificate(tls.ca);
      this.settings = { ...this.settings, password, spacedPassword, tls };
    } catch (error) {
      if (!(error instanceof UsageError) && codeOf(error) === undefined) throw error;
    }
  }
}

async function hasContents(path: string): Promise<boolean> {
  const about = await stat(path);
  return about.isFile() && about.size > 0;
}
