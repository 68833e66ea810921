/** The hourly logs of the server API. */

import assert from 'node:assert/strict';
import AdmZip from 'adm-zip';

/** Downloads an archive, and returns the text of its first file. The library verifies the checksum. */
export async function unzip(url) {
  const response = await fetch(url);
  assert.equal(response.status, 200);
  const [entry] = new AdmZip(Buffer.from(await response.arrayBuffer())).getEntries();
  return entry.getData().toString();
}
