/** Files in the chat page that need consent, or that are dropped, pasted, cancelled and refused. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { exif } from '../../../web/test/support/photos.js';
import { inspect, publish, saved, useChatPage } from '../support/chat-page.js';
import { it } from '../support/it.js';
import { DESK, Person, PHONE } from '../support/person.js';

useChatPage();

/** Drops or pastes text files. */
function transfer(page, how, files) {
  return page.evaluate(
    ([name, list]) => {
      const data = new DataTransfer();
      for (const [file, content] of list) data.items.add(new File([content], file));
      const event =
        name === 'drop'
          ? new DragEvent(name, { dataTransfer: data, bubbles: true })
          : new ClipboardEvent(name, { clipboardData: data });
      document.querySelector('#input').dispatchEvent(event);
    },
    [how, Object.entries(files)],
  );
}

const confirm = (page) => page.getByRole('dialog').getByRole('button', { name: 'Send', exact: true }).click();

describe('files in the chat page', () => {
  it('a photo whose place cannot be removed is sent only if the user selects it', async () => {
    const ed = await Person.login('Ed', PHONE);
    await ed.begin('fay');
    const files = [
      { name: 'IMG_1.HEIC', mimeType: 'image/heic', buffer: exif(1) },
      { name: 'notes.txt', mimeType: 'text/plain', buffer: Buffer.from('notes') },
    ];
    await ed.page.setInputFiles('#file', files);
    await ed.page.locator('dialog .primary:enabled').waitFor();
    await inspect(ed, 'metadata-phone');
    await confirm(ed.page);
    await ed.marked('notes.txt', 'Sent');
    assert.equal(await ed.page.locator('.message').count(), 1);
    await ed.page.setInputFiles('#file', files[0]);
    await ed.page.getByRole('checkbox', { name: 'Send it with these details' }).check();
    await confirm(ed.page);
    await ed.marked('IMG_1.HEIC', 'Sent');
    await ed.leave();
  });

  it('dropped and pasted files show their progress, and can be cancelled and repeated', async () => {
    const cy = await Person.login('Cy', { ...DESK, colorScheme: 'dark' });
    await publish('di', 'cy', 'RC:LBSMsg', { latitude: 53.54, longitude: 9.98, poi: 'Harbour' });
    await publish('di', 'cy', 'RC:ImgTextMsg', {
      title: 'Tides',
      content: 'High water is at eight.',
      url: 'https://example.com/tides',
    });
    await cy.open('di');
    await cy.context.route('**/v1/uploads', () => {}); // never answered
    await transfer(cy.page, 'drop', { 'first.txt': 'one', 'empty.txt': '' });
    await cy.page.getByText('The file is empty.').waitFor();
    await confirm(cy.page);
    await cy.message('first.txt').getByRole('progressbar').waitFor();
    await inspect(cy, 'upload-dark-desk');
    await cy.message('first.txt').getByRole('button', { name: 'Cancel' }).click();
    await cy.message('first.txt').waitFor({ state: 'detached' });

    await cy.context.route('**/v1/uploads', (route) =>
      route.fulfill({ status: 403, json: { code: 'quota_exceeded', msg: 'no space' } }),
    );
    await transfer(cy.page, 'paste', { 'second.txt': 'two' });
    await confirm(cy.page);
    await cy.message('second.txt').getByText('Your space for files is used up.').waitFor();
    await cy.context.unrouteAll();
    await cy.message('second.txt').getByRole('button', { name: 'Try again' }).click();
    assert.equal(String((await saved(cy.page, cy.message('second.txt').getByRole('link'))).buffer), 'two');
    cy.faults = cy.faults.filter((fault) => !fault.includes('403'));
    await cy.leave();
  });
});
