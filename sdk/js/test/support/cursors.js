/** Cursors in the format of real nodes. */

/** @param {Record<number, number>} numbers node → number of its newest message @returns {string} */
export function cursorText(numbers) {
  const records = Object.entries(numbers).map(([node, number]) => {
    const record = Buffer.alloc(22);
    record.writeBigUInt64BE(BigInt(number), 7);
    record.writeUInt32BE(Number(node), 0);
    record.writeUInt32BE(1_764_000_000, 4);
    return record;
  });
  return (records.length > 0 ? Buffer.concat(records.sort(Buffer.compare)) : Buffer.alloc(22)).toString('base64url');
}
