/** What a user does in the data browser. */
import type { Locator, Page } from 'playwright-core';

export class DataPage {
  readonly page: Page;
  readonly panel: Locator;
  readonly dialog: Locator;
  readonly rows: Locator;

  constructor(page: Page) {
    this.page = page;
    this.panel = page.getByRole('region', { name: 'Key', exact: true });
    this.dialog = page.locator('dialog');
    this.rows = this.panel.locator('.rows tbody tr');
  }

  async select(database: number): Promise<void> {
    await this.page.getByLabel('Database', { exact: true }).selectOption(`${database}`);
  }

  async open(key: string): Promise<void> {
    await this.page.locator(`.keys td[title=${JSON.stringify(key)}]`).click();
    await this.panel.locator('h2', { hasText: key }).waitFor();
  }

  press(name: string, within: Locator = this.panel): Promise<void> {
    return within.locator('button', { hasText: new RegExp(`^${name}`) }).click();
  }

  row(text: string): Locator {
    return this.rows.filter({ hasText: text }).first();
  }

  /** The text of each cell, without the button at the end of a row. */
  cells(): Promise<readonly (readonly string[])[]> {
    return this.rows.evaluateAll((rows) =>
      rows.map((row) => [...row.children].slice(0, -1).map(({ textContent }) => textContent ?? '')),
    );
  }

  /** Fills in the open dialog, by the names of its fields, and saves it. */
  async fill(fields: Readonly<Record<string, string>>): Promise<void> {
    for (const [name, text] of Object.entries(fields))
      await this.dialog.getByLabel(name, { exact: true }).last().fill(text);
    await this.press('Save', this.dialog);
  }

  async save(fields: Readonly<Record<string, string>>): Promise<void> {
    await this.fill(fields);
    await this.dialog.waitFor({ state: 'detached' });
  }

  async change(row: string, fields: Readonly<Record<string, string>>): Promise<void> {
    await this.row(row).click();
    await this.save(fields);
  }

  async add(fields: Readonly<Record<string, string>>): Promise<void> {
    await this.press('Add');
    await this.save(fields);
  }

  async confirmDelete(within: Locator): Promise<void> {
    await this.press('Delete', within);
    await this.press('Delete for good', within);
  }

  async remove(row: string): Promise<void> {
    await this.row(row).click();
    await this.confirmDelete(this.dialog);
    await this.dialog.waitFor({ state: 'detached' });
  }

  /** Why the open dialog was not saved. It is closed. */
  async refusal(): Promise<string> {
    const text = await this.dialog.locator('.refusal').innerText();
    await this.press('Cancel', this.dialog);
    return text;
  }

  async find(text: string): Promise<void> {
    await this.panel.getByRole('searchbox').fill(text);
    await this.press('Find');
  }

  /** Until the panel shows this. */
  see(text: string | RegExp): Promise<void> {
    return this.panel.getByText(text).first().waitFor();
  }
}
