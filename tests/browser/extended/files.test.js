/** `client.upload` in a page of another origin, to the disk and to a bucket. */

import assert from 'node:assert/strict';
import { startNode } from '../../services/support/files.js';
import { S3, noS3 } from '../../services/support/s3.js';
import { launch } from '../support/browser.js';
import { Host } from '../support/host.js';
import { it } from '../support/it.js';

for (const store of ['disk', 'bucket']) {
  it(
    `a page uploads to the ${store} with progress, shows a picture, and can only save HTML`,
    { skip: store === 'bucket' && noS3 },
    async (t) => {
      const s3 = store === 'bucket' ? new S3() : undefined;
      t.after(() => s3?.stop());
      await s3?.start();
      const node = await startNode(t, await s3?.bucket('chat'));
      const [host, browser] = [await Host.start(node.url), await launch()];
      t.after(() => Promise.all([host.stop(), browser.close()]));
      const page = await browser.newPage();
      await page.goto(`${host.origin}/sdk.html?token=${await node.token('ann')}`);
      const network = await page.context().newCDPSession(page);
      await network.send('Network.emulateNetworkConditions', {
        offline: false,
        latency: 20,
        downloadThroughput: -1,
        uploadThroughput: 4 << 20,
      });
      const { progress, size, type, isSame, width, html } = await page.evaluate(async () => {
        const { client, connected } = window;
        await connected;
        const canvas = new OffscreenCanvas(1920, 1080);
        const pixels = new ImageData(1920, 1080);
        pixels.data.forEach((_, i) => (pixels.data[i] = i % 4 === 3 ? 255 : Math.random() * 256));
        canvas.getContext('2d').putImageData(pixels, 0, 0);
        const progress = [];
        const file = await client.upload(await canvas.convertToBlob(), {
          onProgress: ({ loaded }) => progress.push(loaded),
        });
        const image = Object.assign(new Image(), { crossOrigin: 'anonymous', src: file.url });
        await image.decode();
        const context = new OffscreenCanvas(1920, 1080).getContext('2d');
        context.drawImage(image, 0, 0);
        const isSame = context.getImageData(0, 0, 1920, 1080).data.every((value, i) => value === pixels.data[i]);
        const html = await client.upload(
          new File(['<!DOCTYPE html><script>1</script>'], '网页.html', { type: 'text/html' }),
        );
        return { ...file, progress, isSame, width: image.width, html: html.url };
      });
      assert.deepEqual([type, width, isSame, progress.at(-1)], ['image/png', 1920, true, size]);
      assert.ok(
        progress.some((loaded) => loaded < size && loaded % (1 << 20) !== size % (1 << 20) && loaded % (1 << 20) > 0),
        `within a part: ${progress}`,
      );
      const [download] = await Promise.all([
        page.waitForEvent('download'),
        page.evaluate((url) => void (location.href = url), html),
      ]);
      assert.equal(download.url().startsWith(s3?.url ?? node.url), true);
    },
  );
}
