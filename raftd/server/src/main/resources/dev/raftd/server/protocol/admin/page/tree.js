// The tree of keys. It loads only the open folders, and loads them again every two seconds.

import {call, Poller} from './api.js';
import {folders, fromApi, fromText, shown, toUrl} from './bytes.js';
import {attribute, byId, el, reconcile, text} from './dom.js';
import {capitalized, count} from './format.js';
import {describePrefix} from './kubernetes.js';
import {keyLink} from './tabs.js';

const REFRESH_MILLIS = 2000;
const PAGE_ENTRIES = 100;

/** Returns {entries, hasMore, partial, problem}. After a problem, the entries are those of the earlier pages. */
async function list(prefix, pages) {
    const entries = [];
    let from = '';
    let partial = false;
    for (let page = 0; page < pages && from !== null; page++) {
        const {body, problem} = await call(`/v1/tree?prefix=${toUrl(prefix)}&limit=${PAGE_ENTRIES}&serializable&readable${from}`);
        if (problem) {
            return {entries, problem};
        }
        entries.push(...body.entries.map(entry => ({...entry, path: fromApi(entry.path)})));
        from = body.next === null ? null : `&from=${toUrl(fromApi(body.next))}`;
        partial = body.partial;
    }
    return {entries, hasMore: from !== null, partial};
}

/** What the user must know about a list; null if it is simply the content of its folder. */
function noteOn({entries, partial, problem}, isTop) {
    if (problem) {
        return entries.length > 0 ? `The list is incomplete: ${problem.detail}.` : `${capitalized(problem.detail)}.`;
    }
    // The note at the top also applies to the folders below it.
    if (partial && isTop) {
        return entries.length === 0 ? 'No keys that you may read.' : 'Only the keys that you may read are listed and counted.';
    }
    return entries.length === 0 ? 'No keys.' : null;
}

export class Tree {
    #top = byId('tree');
    #poller = new Poller(this.#top, REFRESH_MILLIS, () => this.#load(this.#top, this.#root));
    /** The tree shows only the keys with this prefix. */
    #root = '';
    /** The number of pages to show, for each open folder. */
    #pages = new Map();
    #selected = null;

    constructor() {
        byId('filter').addEventListener('input', ({target}) => {
            this.#root = fromText(target.value);
            this.#poller.now();
        });
    }

    /** Opens the folders down to a key or a prefix. */
    reveal(path, isPrefix) {
        this.#selected = isPrefix ? this.#selected : path;
        folders(path).forEach(folder => this.#pages.set(folder, this.#pages.get(folder) ?? 1));
        if (isPrefix || (path !== '' && !path.startsWith(this.#root))) {
            this.#root = isPrefix ? path : '';
            byId('filter').value = shown(this.#root);
        }
    }

    async #load(parent, prefix) {
        const listing = await list(prefix, this.#pages.get(prefix) ?? 1);
        const {entries, hasMore} = listing;
        const note = noteOn(listing, parent === this.#top);
        // The note comes first, because the end of a long list is out of sight.
        const keys = entries.map(({path, folder}) => `${folder ? 'folder' : 'key'} ${toUrl(path)}`);
        const byKey = new Map(entries.map((entry, i) => [keys[i], entry]));
        reconcile(parent, [...note ? ['note'] : [], ...keys, ...hasMore ? [`more ${toUrl(prefix)}`] : []],
            key => byKey.has(key) ? this.#newEntry(byKey.get(key)) : key === 'note' ? el('li', {class: 'hint'}) : this.#newMore(prefix));
        if (note) {
            text(parent.firstElementChild, note);
        }
        const items = [...parent.children].slice(note ? 1 : 0);
        await Promise.all(entries.map((entry, i) => this.#drawEntry(items[i], entry, prefix)));
    }

    #newEntry({path, folder}) {
        if (!folder) {
            return el('li', {}, el('a', {href: keyLink(path)}, el('span')));
        }
        const button = el('button', {type: 'button', title: describePrefix(path)}, el('span'), el('small'));
        button.addEventListener('click', () => {
            if (!this.#pages.delete(path)) {
                this.#pages.set(path, 1);
            }
            this.#poller.now();
        });
        return el('li', {}, button, el('ul'));
    }

    #newMore(prefix) {
        const button = el('button', {type: 'button', class: 'link'}, 'Show more');
        button.addEventListener('click', () => {
            this.#pages.set(prefix, (this.#pages.get(prefix) ?? 1) + 1);
            this.#poller.now();
        });
        return el('li', {}, button);
    }

    async #drawEntry(item, {path, folder, keys}, prefix) {
        const [head, inner] = item.children;
        text(head.firstElementChild, shown(path.slice(folders(prefix).at(-1)?.length ?? 0) || path, 120));
        if (!folder) {
            attribute(head, 'aria-current', path === this.#selected ? 'true' : null);
            return;
        }
        text(head.lastElementChild, count(keys));
        attribute(head, 'aria-expanded', String(this.#pages.has(path)));
        if (this.#pages.has(path)) {
            await this.#load(inner, path);
        } else {
            inner.replaceChildren();
        }
    }
}
