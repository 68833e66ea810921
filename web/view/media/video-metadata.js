/**
 * Removes the metadata of an MP4 or QuickTime file, such as the place and the camera.
 *
 * The file is a tree of *boxes*, each with a size, a name and data. Other boxes find the frames by their offsets in the
 * file, so nothing may move: a box with metadata becomes an empty box `free` of the same size. Only headers are read,
 * and the frames never enter the memory.
 */

/**
 * @typedef {{name: string, parent: string, start: number, data: number, end: number}} Box `data`: where its header
 *   ends
 */

/** The boxes on the way to a track's format, which is in `stsd`. */
const CONTAINERS = ['moov', 'trak', 'mdia', 'minf', 'stbl'];
/** Editors leave outdated metadata in `free` and `skip`. `sefd` is Samsung's. */
const METADATA = ['udta', 'meta', 'free', 'skip', 'sefd'];
/** A compressed header, and the index of a dashcam's route. */
const OPAQUE = ['cmov', 'gps '];
/** Formats of tracks in which action cameras, drones and phones record a route between the frames. */
const ROUTE_FORMAT = /gpmd|camm|djmd|rtmd|tx3g|location/u;
const MAX_FORMAT_BYTES = 1 << 16;
/** A file with more is not changed. */
const MAX_BOXES = 10_000;
const MAX_METADATA_BYTES = 64 << 20;

/**
 * @param {File} file
 * @returns {Promise<{file: File, mayHavePlace: boolean}>} the same file if it has another format or is damaged
 */
export async function withoutVideoMetadata(file) {
  const boxes = await boxesIn(file);
  if (!boxes?.some(({ name }) => name === 'trak')) return { file, mayHavePlace: true };
  const metadata = boxes.filter(isMetadata);
  if (metadata.reduce((sum, { data, end }) => sum + end - data, 0) > MAX_METADATA_BYTES)
    return { file, mayHavePlace: true };

  /** @type {BlobPart[]} */
  const parts = [];
  let copied = 0;
  for (const { start, data, end } of metadata) {
    // The size precedes the name, or follows it if it has 64 bits.
    parts.push(file.slice(copied, start + 4), 'free', file.slice(start + 8, data), new Uint8Array(end - data));
    copied = end;
  }
  parts.push(file.slice(copied));
  return { file: new File(parts, file.name, { type: file.type }), mayHavePlace: await mayHaveRoute(file, boxes) };
}

/**
 * A box `uuid` holds XMP or Exif data. In a track, it describes the projection of a spherical video instead.
 * @param {Box} box
 */
const isMetadata = ({ name, parent }) => METADATA.includes(name) || (name === 'uuid' && parent !== 'trak');

/** @param {Blob} file @param {Box[]} boxes */
async function mayHaveRoute(file, boxes) {
  for (const { name, data, end } of boxes) {
    if (OPAQUE.includes(name)) return true;
    if (name !== 'stsd') continue;
    if (ROUTE_FORMAT.test(await file.slice(data, Math.min(end, data + MAX_FORMAT_BYTES)).text())) return true;
  }
  return false;
}

/**
 * The boxes of the file and of its containers, in the order of the file.
 * @param {Blob} file
 * @returns {Promise<Box[] | null>} null: they are malformed, or too many
 */
async function boxesIn(file) {
  /** @type {Box[]} */
  const boxes = [];
  /** The containers around `at`, the innermost one first. */
  const open = [{ name: '', end: file.size }];
  for (let at = 0; open.length > 0;) {
    const [parent] = open;
    // QuickTime can end a list with four zeros.
    if (parent.end - at < 8) {
      at = parent.end;
      open.shift();
      continue;
    }

    const box = await boxAt(file, at, parent);
    if (!box || boxes.length === MAX_BOXES) return null;
    boxes.push(box);
    const isContainer = CONTAINERS.includes(box.name);
    if (isContainer) open.unshift(box);
    at = isContainer ? box.data : box.end;
  }
  return boxes;
}

/**
 * @param {Blob} file
 * @param {number} start
 * @param {{name: string, end: number}} parent
 * @returns {Promise<Box | null>} null: its size is impossible
 */
async function boxAt(file, start, parent) {
  const header = new Uint8Array(16);
  header.set(new Uint8Array(await file.slice(start, start + header.length).arrayBuffer()));
  const view = new DataView(header.buffer);

  // The size 1 announces one of 64 bits, and 0 extends the box to the end.
  const isLarge = view.getUint32(0) === 1;
  const size = isLarge ? Number(view.getBigUint64(8)) : view.getUint32(0) || parent.end - start;
  const data = start + (isLarge ? 16 : 8);
  const end = start + size;
  if (end < data || end > parent.end) return null;
  return { name: String.fromCharCode(...header.subarray(4, 8)), parent: parent.name, start, data, end };
}
