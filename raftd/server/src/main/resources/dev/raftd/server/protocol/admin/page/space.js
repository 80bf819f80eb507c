// What takes the space: a treemap of two levels of prefixes, and a table of the first level.

import {call, Poller} from './api.js';
import {folders, fromApi, isFolder, shown, toUrl} from './bytes.js';
import {byId, el, replaceKeepingFocus, text} from './dom.js';
import {capitalized, count, duration, growth, plural, rate, size} from './format.js';
import {describePrefix} from './kubernetes.js';
import {folderLink} from './tabs.js';

const REFRESH_MILLIS = 10_000;
const PARTS_MAX = 8;
/** In pixels: the height of a label, and the smallest width that can hold one. */
const LABEL_HEIGHT = 24;
const LABEL_WIDTH = 56;

/** A node of the response. Its parts end with the remainder, whose prefix is null. */
function parsed(node) {
    const bytes = node.liveBytes + node.oldBytes;
    const parts = node.children.map(parsed).filter(part => part.bytes > 0);
    const rest = field => node[field] - parts.reduce((sum, part) => sum + part[field], 0);
    const other = {prefix: null, bytes: rest('liveBytes') + rest('oldBytes'), keys: rest('keys'), liveBytes: rest('liveBytes'),
        oldBytes: rest('oldBytes'), growthBytes: 0, parts: []};
    return {...node, prefix: fromApi(node.prefix), bytes, parts: other.bytes > 0 && parts.length > 0 ? [...parts, other] : parts};
}

/** Divides a box among parts, in rows that keep them nearly square (a squarified treemap). Returns one box for each part. */
function layout(parts, {x, y, width, height}) {
    if (parts.length === 0) {
        return [];
    }
    const total = parts.reduce((sum, part) => sum + part.bytes, 0);
    const areas = parts.map(part => part.bytes / total * width * height);
    const side = Math.min(width, height);
    const thickness = length => areas.slice(0, length).reduce((a, b) => a + b) / side;
    const worstRatio = length => Math.max(...areas.slice(0, length).map(area => area / thickness(length) ** 2).map(r => Math.max(r, 1 / r)));
    let length = 1;
    while (length < parts.length && worstRatio(length + 1) <= worstRatio(length)) {
        length++;
    }
    const thick = thickness(length);
    let offset = 0;
    const row = areas.slice(0, length).map(area => {
        const [start, extent] = [offset, area / thick];
        offset += extent;
        return width >= height ? {x, y: y + start, width: thick, height: extent} : {x: x + start, y, width: extent, height: thick};
    });
    const rest = width >= height ? {x: x + thick, y, width: width - thick, height} : {x, y: y + thick, width, height: height - thick};
    return [...row, ...layout(parts.slice(length), rest)];
}

function nameOf(part, parent) {
    return part.prefix === null ? 'other' : shown(part.prefix.slice(parent.prefix.length) || part.prefix, 80);
}

export class Space {
    #map = byId('treemap');
    #poller = new Poller(byId('space'), REFRESH_MILLIS, () => this.#refresh());
    /** The prefix that the user chose; null until then. */
    #chosen = null;
    #root = null;
    #charts;

    /** @param charts shows the size of the store, which is read together with its parts so that the two agree */
    constructor(charts) {
        this.#charts = charts;
        new ResizeObserver(() => this.#drawMap()).observe(this.#map);
    }

    async #refresh() {
        const load = prefix => Promise.all([call(`/v1/space?prefix=${toUrl(prefix)}&depth=2&limit=${PARTS_MAX}`), call('/v1/status')]);
        let [{body, problem}, status] = await load(this.#chosen ?? '');
        const isPartial = body?.partial;
        // In a store for Kubernetes, the first level is only /registry/.
        const [first, second] = body ? parsed(body.root).parts : [];
        if (this.#chosen === null && first && isFolder(first.prefix) && (second?.bytes ?? 0) < first.bytes / 100) {
            [{body, problem}, status] = await load(first.prefix);
        }
        const store = status.body?.store.size;
        this.#charts.showStore(store);
        if (!body) {
            text(byId('space-hint'), `${capitalized(problem.detail)}.`);
            return;
        }
        this.#root = parsed(body.root);
        const {keys, bytes, oldBytes} = this.#root;
        // The store also has leases, and the keys that have another prefix or that the user may not read.
        const share = store?.bytes > 0 ? ` (${rate(Math.min(100, 100 * bytes / store.bytes))} % of the store)` : '';
        const scope = isPartial ? ' Only the keys that you may read are counted.' : '';
        text(byId('space-hint'), `${plural(keys, 'key')} with ${size(bytes)}${share}, including ${size(oldBytes)} in old versions.${scope}`);
        text(byId('growth-title'), body.growthMillis ? `growth in ${duration(body.growthMillis)}` : 'growth');
        byId('space-parts').hidden = this.#root.parts.length === 0;
        this.#drawPath();
        this.#drawMap();
        replaceKeepingFocus(byId('space-rows'), this.#root.parts.map((part, i) => this.#row(part, i)));
    }

    /** Zooms into a part. One that cannot be divided opens in the key browser. */
    #open({prefix, keys}) {
        if (prefix === '' || isFolder(prefix) || keys > 1) {
            this.#chosen = prefix;
            this.#poller.now();
        } else {
            location.hash = folderLink(prefix);
        }
    }

    #button(part, label) {
        const button = el('button', {type: 'button', class: 'link'}, label);
        button.addEventListener('click', () => this.#open(part));
        return button;
    }

    #drawPath() {
        const {prefix} = this.#root;
        const steps = [...new Set(['', ...folders(prefix), prefix])];
        replaceKeepingFocus(byId('space-path'), [
            ...steps.map((step, i) => this.#button({prefix: step}, i === 0 ? 'All keys' : shown(step.slice(steps[i - 1].length), 40))),
            el('a', {href: folderLink(prefix)}, 'Browse')]);
    }

    #row(part, i) {
        const isRest = part.prefix === null;
        const terms = isRest ? null : describePrefix(part.prefix);
        const name = nameOf(part, this.#root);
        return el('tr', {}, el('th', {scope: 'row'}, el('span', {class: isRest ? 'swatch' : `swatch t${i}`}),
            isRest ? el('a', {href: folderLink(this.#root.prefix)}, name) : this.#button(part, name),
            terms && `${terms}/` !== name ? el('small', {}, terms) : null),
        el('td', {}, count(part.keys)), el('td', {}, size(part.liveBytes)), el('td', {class: 'minor'}, part.oldBytes ? size(part.oldBytes) : '–'),
        el('td', {}, isRest ? '' : growth(part.growthBytes)));
    }

    #drawMap() {
        const {clientWidth: width, clientHeight: height} = this.#map;
        if (this.#root && width > 0) {
            const {parts} = this.#root;
            this.#map.replaceChildren(...layout(parts, {x: 0, y: 0, width, height}).map((box, i) => {
                const tile = this.#tile(parts[i], this.#root, box, `group ${parts[i].prefix === null ? 'rest' : `t${i}`}`);
                const inner = {x: 2, y: LABEL_HEIGHT, width: box.width - 6, height: box.height - LABEL_HEIGHT - 4};
                if (inner.width > LABEL_WIDTH && inner.height > LABEL_HEIGHT) {
                    tile.append(...layout(parts[i].parts, inner).map((at, j) => this.#tile(parts[i].parts[j], parts[i], at, 'part')));
                }
                return tile;
            }));
        }
    }

    #tile(part, parent, {x, y, width, height}, kind) {
        const terms = part.prefix === null ? null : describePrefix(part.prefix);
        const title = `${part.prefix === null ? 'other' : shown(part.prefix)}${terms ? ` (${terms})` : ''}: ${size(part.bytes)}`;
        const fitsSize = kind === 'part' ? height >= 2 * LABEL_HEIGHT : width >= 3 * LABEL_WIDTH;
        const label = el('p', {}, el('span', {}, nameOf(part, parent)), ' ', fitsSize ? el('small', {}, size(part.bytes)) : null);
        const tile = el('div', {class: kind, title}, width >= LABEL_WIDTH && height >= LABEL_HEIGHT ? label : null);
        Object.assign(tile.style, {left: `${x}px`, top: `${y}px`, width: `${width}px`, height: `${height}px`});
        tile.addEventListener('click', event => {
            event.stopPropagation();
            this.#open(part.prefix === null ? parent : part);
        });
        return tile;
    }
}
