/** The chat page plays and records voice messages. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { client } from '../support/sdk-client.js';
import { until } from '../support/wait.js';
import { connect, holds, inspect, publish, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { Person, PHONE } from './support/person.js';
import { Visitor } from './support/site.js';
import { assertPlays, listen, WIDE } from './support/voice.js';

useChatPage();

/** Runs in the page. `microphones` has the streams that the chat has opened. */
function fakeMicrophone() {
  window.microphones = [];
  navigator.mediaDevices.getUserMedia = async () => {
    const context = new AudioContext();
    const [source, microphone] = [new OscillatorNode(context), context.createMediaStreamDestination()];
    window.microphones.push(microphone.stream);
    source.connect(microphone);
    source.start();
    return microphone.stream;
  };
}

describe('voice', () => {
  it('the chat page plays AMR-WB with its length and pitch', async () => {
    const ann = await Person.login('Ann');
    await ann.page.evaluate(listen);
    await publish('bo', 'ann', 'RC:VcMsg', { content: WIDE, duration: 2 });
    await ann.open('bo');
    await ann.page.locator('.voice-play').click();
    await assertPlays(ann.page, 2, 700);
    await ann.leave();
  });

  it('a recording is sent after the user has left its chat, after the connection has returned, and after a reload', async (t) => {
    const gus = await Person.login('Gus', PHONE);
    const { page } = gus;
    await gus.begin('hal');
    const isListening = 'microphones.some((stream) => stream.active)';
    const begin = () =>
      until(
        () => page.evaluate("document.getElementById('record').click(), !document.getElementById('recording').hidden"),
        'the recorder is shown',
      );
    const aSecond = () => until(async () => (await page.textContent('#record-time')) >= '0:01', 'a second is recorded');
    const record = async () => {
      await begin();
      await aSecond();
      await page.evaluate(() => ['record-send', 'record'].forEach((id) => document.getElementById(id).click())); // a double tap
      await page.locator('.message').locator('.upload').getByText('Sending').waitFor();
      assert.equal(await page.evaluate(isListening), false);
    };
    const hal = client({ url: Person.server.origin });
    t.after(() => hal.disconnect());
    await hal.connect(await Person.server.token('hal'));
    const received = (count) =>
      until(
        async () => (await hal.history(1, 'gus')).messages.filter(({ content }) => content.content).length === count,
        'the recording has arrived',
      );
    await page.evaluate(() => {
      const { fetch } = window;
      const released = new Promise((resolve) => (window.release = resolve));
      window.fetch = async (url, options) => {
        if (/voice\/encode/.test(url)) await released;
        return fetch(url, options);
      };
    });
    await page.evaluate(fakeMicrophone);
    await record();
    await inspect(gus, 'voice-sending-phone');
    await begin();
    await aSecond();
    await page.locator('#back').tap();
    await holds(page, `!${isListening}`);
    await page.evaluate('release()');
    await received(1);

    await gus.open('hal');
    await page.locator('.message').getByText('The recording was interrupted').waitFor();
    await page.locator('.message').getByRole('button', { name: 'Try again' }).click();
    await received(2);

    await page.context().setOffline(true);
    await page.locator('#banner-text').getByText('when you are back online').waitFor();
    await record();
    await page.context().setOffline(false);
    await received(3);

    await page.evaluate(() => void (window.fetch = () => new Promise(() => {})));
    await record();
    await page.reload();
    await received(4);
    await gus.leave();
  });

  it('a text stays behind a recording that is still being converted', async (t) => {
    const [kim, lee] = [await Person.login('Kim'), await connect(t, 'lee')];
    const { page } = kim;
    await kim.begin('lee');
    await page.evaluate(fakeMicrophone);
    await page.evaluate(() => {
      const { promise, resolve } = Promise.withResolvers();
      const { decodeAudioData } = BaseAudioContext.prototype;
      window.release = resolve;
      BaseAudioContext.prototype.decodeAudioData = function (data) {
        return promise.then(() => decodeAudioData.call(this, data));
      };
    });
    await page.locator('#record').click();
    await until(async () => (await page.textContent('#record-time')) >= '0:01', 'a second is recorded');
    await page.locator('#record-send').click();
    await page.keyboard.type('ok\n');
    await page.evaluate('release()');

    const types = async () => (await lee.history(1, 'kim')).messages.map(({ type }) => type);
    await until(async () => (await types()).length === 2, 'both messages');
    assert.deepEqual(await types(), ['RC:VcMsg', 'RC:TxtMsg']);
    await kim.leave();
  });

  it('a running recording outlasts the removal of its element', async (t) => {
    const token = await Person.server.token('ida');
    await Person.server.token('jo');
    const ida = await Visitor.of(t, `<hongyan-chat token="${token}" with="jo"></hongyan-chat>`);
    const { page } = ida;
    await page.evaluate(fakeMicrophone);
    await page.locator('#record').click();
    await until(async () => (await page.textContent('#record-time')) >= '0:01', 'a second is recorded');
    await ida.run((chat) => void ((window.removed = chat), chat.remove()));
    await holds(page, 'microphones.every((stream) => !stream.active)');
    await page.evaluate('document.body.append(removed)');
    await page.locator('.message').getByRole('button', { name: 'Try again' }).click();
    await page.locator('.voice-play').waitFor();
    await ida.leave();
  });
});
