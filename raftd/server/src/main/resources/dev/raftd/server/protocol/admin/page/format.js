// Numbers as short texts.

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

export function count(value) {
    return Math.round(value).toLocaleString('en-US');
}

/** With one decimal below 10. */
export function rate(value) {
    return value === 0 || value >= 10 ? count(value) : value < 0.05 ? '<0.1' : value.toFixed(1);
}

export function size(bytes) {
    const unit = Math.min(UNITS.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
    return `${unit === 0 ? count(bytes) : rate(bytes / 1024 ** unit)} ${UNITS[unit]}`;
}

export function growth(bytes) {
    return bytes === 0 ? '–' : `${bytes < 0 ? '−' : '+'}${size(Math.abs(bytes))}`;
}

export function duration(millis) {
    const [amount, unit] = [[86_400_000, 'd'], [3_600_000, 'h'], [60_000, 'min']].find(([one]) => millis >= 2 * one) ?? [1000, 's'];
    return `${Math.round(millis / amount)} ${unit}`;
}

export function plural(value, noun) {
    return `${count(value)} ${noun}${value === 1 ? '' : 's'}`;
}

export function capitalized(words) {
    return words.charAt(0).toUpperCase() + words.slice(1);
}
