/** The console with a table of unknown titles, plain calls, and a reported member who is removed. */

import assert from 'node:assert/strict';
import { after, before, describe } from 'node:test';
import { ulid } from '../../../sdk/js/ulid.js';
import { open } from '../../support/frame-client.js';
import { launch } from '../support/browser.js';
import { Admin } from '../support/console.js';
import { it } from '../support/it.js';
import { DESK, Person, PHONE } from '../support/person.js';
import { Server } from '../support/server.js';

describe('the forms of the console', () => {
  let server;
  let admin;

  before(async () => {
    Person.browser = await launch();
    server = await Server.start();
    admin = await Admin.login(server.command('console'));
  });
  after(async () => {
    await Person.browser?.close();
    await server?.remove();
  });

  const go = (view) => admin.page.evaluate((hash) => void (location.hash = hash), `#/${view}?app=${server.key}`);

  it('a wrong guess about a pasted table is shown, and can be corrected', async () => {
    const { page } = admin;
    const table = 'Classe de Mme Roux\nPrénom\tNom\tIdentifiant\tGroupe\nJo\tMartin\tjo\tA';
    await go('invite');
    await page.getByLabel('People').fill(table);
    await admin.sees('2 columns are left out');

    await page.getByLabel('Title row').selectOption('2');
    await admin.sees('choose the column with the user ID');
    await page.getByLabel('Column with the user ID').selectOption('Column 3: Identifiant · jo');
    await page.getByLabel('Column with the last name').selectOption('Column 2: Nom · Martin');
    await page.getByLabel('People').fill(`${table}\nLi\tWei\tli\tB`);
    await admin.sees('2 to invite, 2 skipped');
    await page.locator('.note', { hasText: '1 column is left out' }).getByText('Column 4: Groupe · A').waitFor();
    await admin.inspect('console-columns-desk');
    await page.setViewportSize(PHONE.viewport);
    await admin.inspect('console-columns-phone');
    assert.deepEqual(await admin.weakContrasts('columns'), []);
    await page.setViewportSize(DESK.viewport);

    await admin.press('Create the invitations');
    await admin.sees('2 invitations created');
    assert.match(await admin.download('Download CSV'), /^"jo","Jo Martin".*\r\n"li","Li Wei"/m);
  });

  it('the server API opens with a plain call, and asks only before a change', async () => {
    const { page } = admin;
    await go('api');
    await admin.press('Send the request');
    await admin.sees('"conversations"');

    await page.getByLabel('Call', { exact: true }).selectOption('api/conversations/put');
    await page
      .locator('.field', { has: page.locator('[name="members"]') })
      .getByText(/^JSON\./)
      .waitFor();
    await page.locator('textarea[name="id"]').fill('untitled');
    await page.locator('textarea[name="members"]').fill('{"jo": "write",\n"li": "read"}');
    await admin.press('Send the request');
    await admin.confirm('api/conversations/put', 'Send the request');
    await admin.sees('HTTP 200');
    await admin.inspect('console-plain-call');
  });

  it('a conversation without a title shows the roles of its members', async () => {
    await admin.page.evaluate((app) => void (location.hash = `#/group?app=${app}&id=untitled`), server.key);
    for (const name of [/jo Member/, /li Reader/]) await admin.page.getByRole('row', { name }).waitFor();
  });

  it("a report's row shows that the sender was removed", async (t) => {
    server.command('app', 'set', server.key, 'reports=on');
    async function enter(user, name) {
      const session = await open(server.origin, { token: await server.token(user, name) });
      t.after(session.close);
      return (frame) => session.ask({ kind: 3, target: 'untitled', ...frame });
    }
    const [jo, li] = [await enter('jo', 'Jo'), await enter('li', 'Li')];
    const content = { content: 'Cheap pills' };
    const { id } = await jo({ t: 'send', id: ulid(Date.now(), Math.random), type: 'RC:TxtMsg', content });
    assert.equal((await li({ t: 'report', id, reason: 'Spam' })).t, 'ok');

    await admin.open('Reports');
    await admin.press('Remove from the group: Jo (jo)');
    await admin.confirm('from the group?', 'Remove from the group');
    await admin.sees('No longer in the group');
    await admin.inspect('console-removed-sender');
    await admin.press('Keep out of the group: Jo (jo)');
    await admin.page.getByRole('dialog').getByText('nobody is removed').waitFor();
  });
});
