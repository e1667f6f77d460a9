// Writes a reproducible tar file (ustar): every entry has the same owner and time.

const BLOCK_BYTES = 512;
const NAME_BYTES = 100;
const PREFIX_BYTES = 155;
/** The time that `npm pack` uses. Some tools mishandle a time of zero. */
const MODIFIED_SECONDS = Date.UTC(1985, 9, 26, 8, 15) / 1000;

/** @typedef {{ path: string, mode: number, contents: Buffer }} Entry */

/** @param {Entry[]} entries */
export function tar(entries) {
  const blocks = entries.flatMap((entry) => {
    const padding = (BLOCK_BYTES - (entry.contents.length % BLOCK_BYTES)) % BLOCK_BYTES;
    return [header(entry), entry.contents, Buffer.alloc(padding)];
  });
  return Buffer.concat([...blocks, Buffer.alloc(2 * BLOCK_BYTES)]);
}

/** @param {Entry} entry */
function header({ path, mode, contents }) {
  const slash = path.lastIndexOf("/");
  const [prefix, name] = [path.slice(0, Math.max(slash, 0)), path.slice(slash + 1)];
  if (Buffer.byteLength(name) > NAME_BYTES || Buffer.byteLength(prefix) > PREFIX_BYTES) {
    throw new Error(`The path ${path} is too long for a tar file.`);
  }
  const block = Buffer.alloc(BLOCK_BYTES);
  /** @type {(value: number, offset: number, digits: number) => void} */
  const writeOctal = (value, offset, digits) => block.write(`${value.toString(8).padStart(digits, "0")}\0`, offset);
  block.write(name, 0);
  writeOctal(mode, 100, 7);
  writeOctal(0, 108, 7); // User ID
  writeOctal(0, 116, 7); // Group ID
  writeOctal(contents.length, 124, 11);
  writeOctal(MODIFIED_SECONDS, 136, 11);
  block.write("0", 156); // A regular file
  block.write("ustar\u000000", 257);
  block.write(prefix, 345);
  // The checksum counts its own field as spaces.
  block.fill(" ", 148, 156);
  const checksum = block.reduce((sum, byte) => sum + byte, 0);
  writeOctal(checksum, 148, 6);
  return block;
}
