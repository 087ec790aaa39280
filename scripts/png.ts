/**
 * Just enough of PNG for the pictures of this project: reads screenshots, writes small pictures of few colours,
 * animated or not.
 */
import { crc32, deflateSync, inflateSync } from "node:zlib";

export interface Picture {
  readonly width: number;
  readonly height: number;
  /** Red, green, blue and opacity of each pixel, row by row. */
  readonly pixels: Uint8Array;
}

export interface Area {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** Enough for text on plain areas. Each further colour makes the .vsix larger. */
const maxColors = 96;

const signature = Buffer.from("\x89PNG\r\n\x1a\n", "latin1");

/** Reads a PNG as a browser writes it: 8 bits a channel, no palette, not interlaced. */
export function decodePng(file: Buffer): Picture {
  const chunks = chunksOf(file);
  const header = chunks.find(({ type }) => type === "IHDR")?.data;
  const channels = header?.[9] === 6 ? 4 : 3;
  if (header === undefined || header[8] !== 8 || ![2, 6].includes(header[9] ?? 0) || header[12] !== 0)
    throw new Error("not such a PNG");
  const width = header.readUInt32BE(0);
  const height = header.readUInt32BE(4);
  const rows = inflateSync(Buffer.concat(chunks.filter(({ type }) => type === "IDAT").map(({ data }) => data)));
  const pixels = new Uint8Array(width * height * 4).fill(255);
  let above = new Uint8Array(width * channels);
  for (let y = 0; y < height; y++) {
    const start = y * (width * channels + 1);
    const row = unfilterRow(rows.subarray(start + 1, start + 1 + width * channels), above, rows[start] ?? 0, channels);
    for (let x = 0; x < width; x++) pixels.set(row.subarray(x * channels, (x + 1) * channels), (y * width + x) * 4);
    above = row;
  }
  return { width, height, pixels };
}

function chunksOf(file: Buffer): { readonly type: string; readonly data: Buffer }[] {
  const chunks = [];
  for (let at = signature.length; at < file.length; ) {
    const length = file.readUInt32BE(at);
    chunks.push({ type: file.toString("latin1", at + 4, at + 8), data: file.subarray(at + 8, at + 8 + length) });
    at += length + 12;
  }
  return chunks;
}

/** PNG stores a row as differences to what its neighbours let expect, in one of five ways. */
function unfilterRow(row: Uint8Array, above: Uint8Array, way: number, channels: number): Uint8Array<ArrayBuffer> {
  const result = new Uint8Array(row.length);
  const expected = expectations[way] ?? (() => 0);
  for (let index = 0; index < row.length; index++) {
    const corner = index < channels ? 0 : (above[index - channels] ?? 0);
    result[index] = (row[index] ?? 0) + expected(result[index - channels] ?? 0, above[index] ?? 0, corner);
  }
  return result;
}

const expectations: readonly ((left: number, up: number, corner: number) => number)[] = [
  () => 0,
  (left) => left,
  (_, up) => up,
  (left, up) => (left + up) >> 1,
  nearest,
];

function nearest(left: number, up: number, corner: number): number {
  const [toLeft, toUp, toCorner] = [up - corner, left - corner, left + up - 2 * corner].map(Math.abs) as [
    number,
    number,
    number,
  ];
  if (toLeft <= toUp && toLeft <= toCorner) return left;
  return toUp <= toCorner ? up : corner;
}

export function crop({ width, pixels }: Picture, { x, y, ...size }: Area): Picture {
  const rows = Array.from({ length: size.height }, (_, row) => {
    const start = ((y + row) * width + x) * 4;
    return pixels.subarray(start, start + size.width * 4);
  });
  return { ...size, pixels: new Uint8Array(Buffer.concat(rows)) };
}

/**
 * One picture, or several of the same size that are shown one after the other, each for some milliseconds, again and
 * again.
 */
export function encodePng(frames: readonly (Picture & { readonly milliseconds?: number })[]): Buffer {
  const [first] = frames;
  if (first === undefined) throw new Error("no picture");
  const palette = paletteOf(frames);
  const indexed = frames.map(({ pixels }) => palette.indexesOf(pixels));
  const whole = { x: 0, y: 0, width: first.width, height: first.height };
  const parts = [chunk("IHDR", numbers(first.width, first.height), Buffer.from([8, 3, 0, 0, 0]))];
  if (frames.length > 1) parts.push(chunk("acTL", numbers(frames.length, 0)));
  parts.push(chunk("PLTE", palette.colors), chunk("tRNS", palette.opacities));
  let sequence = 0;
  for (const [index, { milliseconds = 0 }] of frames.entries()) {
    const now = indexed[index] as Uint8Array;
    const area = index === 0 ? whole : differing(indexed[index - 1] as Uint8Array, now, first.width);
    const data = compressArea(now, first.width, area);
    if (frames.length > 1) {
      const place = numbers(sequence++, area.width, area.height, area.x, area.y);
      parts.push(
        chunk("fcTL", place, Buffer.from([milliseconds >> 8, milliseconds & 255, 1000 >> 8, 1000 & 255, 0, 0])),
      );
    }
    parts.push(index === 0 ? chunk("IDAT", data) : chunk("fdAT", numbers(sequence++), data));
  }
  return Buffer.concat([signature, ...parts, chunk("IEND")]);
}

function numbers(...values: readonly number[]): Buffer {
  const buffer = Buffer.alloc(values.length * 4);
  for (const [index, value] of values.entries()) buffer.writeUInt32BE(value, index * 4);
  return buffer;
}

function chunk(type: string, ...data: readonly Buffer[]): Buffer {
  const content = Buffer.concat([Buffer.from(type, "latin1"), ...data]);
  return Buffer.concat([numbers(content.length - 4), content, numbers(crc32(content))]);
}

function compressArea(indexes: Uint8Array, width: number, { x, y, ...size }: Area): Buffer {
  const rows = Buffer.alloc(size.height * (size.width + 1));
  for (let row = 0; row < size.height; row++) {
    const start = (y + row) * width + x;
    rows.set(indexes.subarray(start, start + size.width), row * (size.width + 1) + 1);
  }
  return deflateSync(rows, { level: 9, memLevel: 9 });
}

/** The smallest area that holds all differences; one pixel where there are none. */
function differing(before: Uint8Array, now: Uint8Array, width: number): Area {
  let left = width;
  let top = now.length / width;
  let right = 0;
  let bottom = 0;
  for (let index = 0; index < now.length; index++) {
    if (before[index] === now[index]) continue;
    const x = index % width;
    const y = Math.floor(index / width);
    [left, top, right, bottom] = [Math.min(left, x), Math.min(top, y), Math.max(right, x + 1), Math.max(bottom, y + 1)];
  }
  return right === 0
    ? { x: 0, y: 0, width: 1, height: 1 }
    : { x: left, y: top, width: right - left, height: bottom - top };
}

interface Palette {
  readonly colors: Buffer;
  readonly opacities: Buffer;
  indexesOf(pixels: Uint8Array): Uint8Array;
}

/**
 * The colours of the pictures, put into groups of similar ones: the group that spans most is split until there are
 * enough.
 */
function paletteOf(frames: readonly Picture[]): Palette {
  const counts = new Map<number, number>();
  for (const { pixels } of frames) {
    const view = new DataView(pixels.buffer, pixels.byteOffset, pixels.byteLength);
    for (let at = 0; at < pixels.length; at += 4) {
      const color = view.getUint32(at);
      counts.set(color, (counts.get(color) ?? 0) + 1);
    }
  }
  const groups = [groupOf([...counts.keys()])];
  while (groups.length < maxColors) {
    const widest = groups.reduce((a, b) => (b.span > a.span ? b : a));
    if (widest.span === 0) break;
    const middle = (widest.from + widest.to) / 2;
    const isLow = (color: number): boolean => channelOf(color, widest.channel) <= middle;
    const parts = [widest.colors.filter(isLow), widest.colors.filter((color) => !isLow(color))];
    groups.splice(groups.indexOf(widest), 1, ...parts.map(groupOf));
  }
  // The most frequent colour stands for its group, so plain areas keep theirs.
  const chosen = groups.map(({ colors }) =>
    colors.reduce((a, b) => ((counts.get(b) ?? 0) > (counts.get(a) ?? 0) ? b : a)),
  );
  const indexes = new Map(groups.flatMap(({ colors }, index) => colors.map((color) => [color, index] as const)));
  return {
    colors: Buffer.from(chosen.flatMap((color) => [0, 1, 2].map((channel) => channelOf(color, channel)))),
    opacities: Buffer.from(chosen.map((color) => channelOf(color, 3))),
    indexesOf(pixels) {
      const view = new DataView(pixels.buffer, pixels.byteOffset, pixels.byteLength);
      const result = new Uint8Array(pixels.length / 4);
      for (let index = 0; index < result.length; index++) result[index] = indexes.get(view.getUint32(index * 4)) ?? 0;
      return result;
    },
  };
}

interface Group {
  readonly colors: readonly number[];
  /** The channel in which its colours differ most, and how much. */
  readonly channel: number;
  readonly from: number;
  readonly to: number;
  readonly span: number;
}

function groupOf(colors: readonly number[]): Group {
  const channels = [0, 1, 2, 3].map((channel) => {
    let from = 255;
    let to = 0;
    for (const color of colors) {
      const value = channelOf(color, channel);
      [from, to] = [Math.min(from, value), Math.max(to, value)];
    }
    return { colors, channel, from, to, span: to - from };
  });
  return channels.reduce((a, b) => (b.span > a.span ? b : a));
}

function channelOf(color: number, channel: number): number {
  return (color >>> (24 - channel * 8)) & 255;
}
