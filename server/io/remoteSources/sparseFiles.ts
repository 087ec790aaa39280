/** Restores the holes of a sparse file in a tar archive, as Go's reader does. The tar library leaves that to its caller. */

const blockSize = 512;

export interface SparseFile {
  /** Set if the entry's own path is only a placeholder. */
  readonly name: string | undefined;
  readonly size: number;
  /** Allocates `size` bytes. */
  expand(): Buffer;
}

/**
 * Reads the formats that GNU tar and bsdtar write by default: GNU's own header, and version 1.0 in an extended header.
 * `headers` has all blocks between the previous entry and `body`. Undefined for another format.
 */
export function readSparseFile(headers: Buffer, body: Buffer): SparseFile | undefined {
  const text = headers.toString("utf8");
  const readRecord = (key: string): string | undefined => text.split(` GNU.sparse.${key}=`)[1]?.split("\n", 1)[0];
  if (readRecord("major") === "1") {
    // The body starts with a count and that many pairs, each number on a line of its own.
    const [count = "", ...lines] = body.toString("latin1").split("\n");
    const numbers = lines.slice(0, 2 * Number(count));
    const mapLength = Math.ceil(`${[count, ...numbers].join("\n")}\n`.length / blockSize) * blockSize;
    return createSparseFile(
      readRecord("name"),
      Number(readRecord("realsize")),
      numbers.map(Number),
      body.subarray(mapLength),
    );
  }
  const blocks = Array.from({ length: headers.length / blockSize }, (_, index) => headers.subarray(index * blockSize));
  const [header, ...extensions] = blocks.slice(blocks.findLastIndex((block) => isGnuSparseHeader(block)));
  if (header === undefined || !isGnuSparseHeader(header)) return undefined;
  const numbers = [...readOctals(header, 386, 8), ...extensions.flatMap((block) => readOctals(block, 0, 42))];
  return createSparseFile(undefined, readOctals(header, 483, 1)[0] ?? 0, numbers, body);
}

function isGnuSparseHeader(block: Buffer): boolean {
  return block.toString("latin1", 156, 157) === "S" && block.toString("latin1", 257, 264) === "ustar  ";
}

function readOctals(block: Buffer, start: number, count: number): readonly number[] {
  const readField = (index: number): string => block.toString("latin1", start + 12 * index, start + 12 * (index + 1));
  return Array.from({ length: count }, (_, index) => Number.parseInt(readField(index), 8) || 0);
}

/** `numbers` has the offset and the length of each stored part. */
function createSparseFile(
  name: string | undefined,
  size: number,
  numbers: readonly number[],
  parts: Buffer,
): SparseFile {
  function expand(): Buffer {
    const content = Buffer.alloc(size);
    for (let index = 0, start = 0; index < numbers.length; index += 2) {
      const [offset = 0, length = 0] = numbers.slice(index, index + 2);
      start += parts.copy(content, offset, start, start + length);
    }
    return content;
  }
  return { name, size, expand };
}
