// Reads ZIP files by their central directory (SPEC.md section 23.1).
import { Reader, demand, inflate } from './bytes.js';

/** @typedef {{name: string, size: number, read: () => Promise<Uint8Array>}} Member Check its size before you read it. */

const directoryBytesMax = 2 << 20;

const crcTable = Int32Array.from({ length: 256 }, (_, n) => {
  for (let bit = 0; bit < 8; bit++) n = n >>> 1 ^ (n & 1 ? 0xedb88320 : 0);
  return n;
});

/** @type {(bytes: Uint8Array) => number} */
function crc32(bytes) {
  let crc = -1;
  for (let i = 0; i < bytes.length; i++) crc = crc >>> 8 ^ crcTable[(crc ^ bytes[i]) & 255];
  return ~crc >>> 0;
}

/** @type {(holds: unknown) => void} */
const demandZip = holds => demand(holds, 'form', 'it is not a whole ZIP archive');

/** @type {(bytes: Uint8Array) => Member[]} Unpacks nothing. A name has one character for each byte. */
export function zipMembers(bytes) {
  /** @type {(at: number, count: number) => Uint8Array} */
  const range = (at, count) => new Reader(bytes.subarray(at), 'the ZIP archive').take(count);
  /** @type {(at: number, width: number) => number} */
  const number = (at, width) => range(at, width).reduceRight((n, byte) => n * 256 + byte, 0);
  const first = Math.max(0, bytes.length - 22 - 0xffff);
  let end = bytes.length - 22;
  while (end >= first && number(end, 4) !== 0x06054b50) end--;
  demandZip(end >= first);
  const isZip64 = end >= 20 && number(end - 20, 4) === 0x07064b50, start = number(end + 16, 4), members = [];
  demand(!isZip64, 'unable', 'it was packed as ZIP64; choose the original proof.zip');
  demandZip(start + number(end + 12, 4) === end && end - start <= directoryBytesMax);
  for (let at = start; at < end; at += 46 + number(at + 28, 2) + number(at + 30, 2) + number(at + 32, 2)) {
    demandZip(number(at, 4) === 0x02014b50);
    const [crc, packedSize, size, header] = [16, 20, 24, 42].map(offset => number(at + offset, 4));
    const method = number(at + 10, 2), encrypted = number(at + 8, 2) & 1;
    const read = async () => {
      demand(!encrypted && [0, 8].includes(method), 'unable', 'it has a password or an unusual compression; unpack it first');
      demandZip(number(header, 4) === 0x04034b50 && packedSize <= 2 * size + 1024);
      const packed = range(header + 30 + number(header + 26, 2) + number(header + 28, 2), packedSize);
      const content = method ? await inflate(packed, size) : packed;
      demandZip(content.length === size && crc32(content) === crc);
      return content;
    };
    members.push({ name: String.fromCharCode(...range(at + 46, number(at + 28, 2))), size, read });
  }
  demandZip(members.length === number(end + 10, 2));
  return members;
}
