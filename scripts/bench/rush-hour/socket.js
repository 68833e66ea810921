// @ts-check
/**
 * The part of the browser's `WebSocket` that the SDK's transport uses, over TLS, with as little CPU time as possible.
 *
 * Each connection makes a full handshake. The client does not verify the certificate, and masks its frames with zeros.
 */

import { connect, createSecureContext } from 'node:tls';

const TEXT = 0x1;
const CLOSE = 0x8;
const PING = 0x9;
const PONG = 0xa;
const FINAL = 0x80;
const MASKED = 0x80;
/** Values of the length field after which a length of 2 or 8 bytes follows. */
const LENGTH_16 = 126;
const LENGTH_64 = 127;
const ABNORMAL_CLOSURE = 1006;

const CONNECTING = 0;
const OPEN = 1;
const CLOSED = 3;

/** What browsers prefer. The system's configuration of OpenSSL can prefer curves that take ten times as long. */
const secureContext = createSecureContext({
  ecdhCurve: 'X25519',
  ciphers: 'TLS_AES_128_GCM_SHA256',
  minVersion: 'TLSv1.3',
});
/** All sockets read into this buffer. */
const shared = Buffer.allocUnsafe(65_536);

export class Socket {
  readyState = CONNECTING;
  onopen = () => {};
  /** @type {(event: {data: string}) => void} */
  onmessage = () => {};
  /** @type {(event: {code: number, reason: string}) => void} */
  onclose = () => {};

  #stream;
  /** The beginning of a frame, or of the response to the upgrade. @type {Buffer | null} */
  #rest = null;

  /** @param {string} url */
  constructor(url) {
    const { host, hostname, port, pathname } = new URL(url);
    const onread = {
      buffer: shared,
      callback: (/** @type {number} */ length) => this.#read(shared.subarray(0, length)),
    };
    const options = { host: hostname, port: Number(port), secureContext, rejectUnauthorized: false, onread };
    this.#stream = connect(options, () => {
      const upgrade =
        'Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==';
      this.#stream.setNoDelay(true);
      this.#stream.write(`GET ${pathname} HTTP/1.1\r\nHost: ${host}\r\n${upgrade}\r\n\r\n`);
    });
    this.#stream.on('error', (error) => this.#closed(ABNORMAL_CLOSURE, error.message));
    this.#stream.on('end', () => this.#closed(ABNORMAL_CLOSURE, ''));
  }

  /** @param {string} text at most 65,535 bytes */
  send(text) {
    this.#write(TEXT, Buffer.from(text));
  }

  close() {
    this.readyState = CLOSED;
    this.#stream.destroy();
  }

  /** @param {number} code @param {string} reason */
  #closed(code, reason) {
    if (this.readyState === CLOSED) return;
    this.close();
    this.onclose({ code, reason });
  }

  /** @param {number} opcode @param {Buffer} payload */
  #write(opcode, payload) {
    const isShort = payload.length < LENGTH_16;
    const start = isShort ? 6 : 8;
    const frame = Buffer.allocUnsafe(start + payload.length);
    frame[0] = FINAL | opcode;
    frame[1] = MASKED | (isShort ? payload.length : LENGTH_16);
    if (!isShort) frame.writeUInt16BE(payload.length, 2);
    frame.writeUInt32BE(0, start - 4);
    frame.set(payload, start);
    this.#stream.write(frame);
  }

  /** @param {Buffer} chunk valid only during this call */
  #read(chunk) {
    const bytes = this.#rest ? Buffer.concat([this.#rest, chunk]) : chunk;
    let at = 0;
    while (at < bytes.length && this.readyState !== CLOSED) {
      const end = this.readyState === OPEN ? this.#frame(bytes, at) : this.#response(bytes);
      if (end === null) break;
      at = end;
    }
    this.#rest = at < bytes.length ? Buffer.from(bytes.subarray(at)) : null;
  }

  /** Processes the response to the upgrade. @param {Buffer} bytes @returns {number | null} its end; null: it is incomplete */
  #response(bytes) {
    const end = bytes.indexOf('\r\n\r\n');
    if (end < 0) return null;
    const status = bytes.toString('latin1', 0, 12);
    if (status === 'HTTP/1.1 101') {
      this.readyState = OPEN;
      this.onopen();
    } else {
      this.#closed(ABNORMAL_CLOSURE, status);
    }
    return end + 4;
  }

  /** Processes a frame. Nodes do not fragment messages. @param {Buffer} bytes @param {number} at @returns {number | null} its end; null: it is incomplete */
  #frame(bytes, at) {
    let length = bytes[at + 1];
    let start = at + 2;
    if (length === LENGTH_16) start += 2;
    if (length === LENGTH_64) start += 8;
    if (start > bytes.length) return null;
    if (length === LENGTH_16) length = bytes.readUInt16BE(start - 2);
    else if (length === LENGTH_64) length = bytes.readUInt32BE(start - 4);
    const end = start + length;
    if (end > bytes.length) return null;
    const opcode = bytes[at] & ~FINAL;
    if (opcode === TEXT) this.onmessage({ data: bytes.toString('utf8', start, end) });
    if (opcode === PING) this.#write(PONG, bytes.subarray(start, end));
    if (opcode === CLOSE)
      this.#closed(length > 0 ? bytes.readUInt16BE(start) : ABNORMAL_CLOSURE, bytes.toString('utf8', start + 2, end));
    return end;
  }
}
