/** Escapes control and invisible characters that JSON allows but terminals interpret. The parsed value is unchanged. */
export function escapeInvisibleCharacters(json: string): string {
  return json.replace(/[\u007f-\u009f\u061c\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff]/g, (character) => {
    return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  });
}
