// Keys and values, which can hold any bytes. The page keeps them as strings with one character per byte.

/** Characters that are invisible, or that change the order of the text around them. */
const HIDDEN = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;
const HEX_ROW = 16;

export function fromText(text) {
    return Array.from(new TextEncoder().encode(text), byte => String.fromCharCode(byte)).join('');
}

/** The API sends valid UTF-8 as a string, and other bytes as {base64}. */
export function fromApi(value) {
    return typeof value === 'string' ? fromText(value) : atob(value.base64);
}

export function toApi(bytes) {
    return {base64: btoa(bytes)};
}

export function toArray(bytes) {
    return Uint8Array.from(bytes, character => character.charCodeAt(0));
}

/** Null unless the bytes are valid UTF-8. */
export function toText(bytes) {
    try {
        return new TextDecoder('utf-8', {fatal: true, ignoreBOM: true}).decode(toArray(bytes));
    } catch {
        return null;
    }
}

/** Null unless the bytes are text that an editor can show and return unchanged. */
export function toPlainText(bytes) {
    const text = toText(bytes);
    return text === null || /[^\P{Cc}\n\t]/u.test(text) ? null : text;
}

function hex(character) {
    return character.charCodeAt(0).toString(16).padStart(2, '0');
}

export function toUrl(bytes) {
    return bytes.replaceAll(/[^\w.~-]/g, character => `%${hex(character)}`);
}

export function fromUrl(text) {
    return text.replaceAll(/%([0-9a-f]{2})/gi, (_, digits) => String.fromCharCode(parseInt(digits, 16)));
}

/** A client's text on one line, with escapes for hidden characters. */
export function visible(text) {
    return text.replaceAll(HIDDEN, character => `\\u{${character.codePointAt(0).toString(16)}}`);
}

/** A key on one line. */
export function shown(bytes, lengthMax = 300) {
    const text = toText(bytes) ?? bytes.replaceAll(/[^ -~]/g, character => `\\x${hex(character)}`);
    return visible(text.slice(0, lengthMax)) + (text.length > lengthMax ? '…' : '');
}

export function hexDump(bytes) {
    const rows = [];
    for (let offset = 0; offset < bytes.length; offset += HEX_ROW) {
        const row = bytes.slice(offset, offset + HEX_ROW);
        rows.push(`${offset.toString(16).padStart(4, '0')}  ${[...row].map(hex).join(' ').padEnd(3 * HEX_ROW)} ${row.replaceAll(/[^ -~]/g, '.')}`);
    }
    return rows.join('\n');
}

export function isFolder(path) {
    return /[/:]$/.test(path);
}

/** The folders that contain a key, outermost first. A leading separator does not end a folder. */
export function folders(path) {
    return [...path.matchAll(/[/:]/g)].filter(({index}) => index > 0).map(({index}) => path.slice(0, index + 1));
}
