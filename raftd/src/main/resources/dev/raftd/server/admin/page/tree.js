// The tree of keys. It loads only the open folders, and loads them again every two seconds.

import {call, Poller} from './api.js';
import {folders, fromApi, fromText, isFolder, shown, toUrl} from './bytes.js';
import {attribute, byId, el, reconcile, text} from './dom.js';
import {capitalized, count} from './format.js';
import {describePrefix} from './kubernetes.js';
import {keyLink} from './tabs.js';

const REFRESH_MILLIS = 2000;
const PAGE_ENTRIES = 100;

/** Prefixes that the user may not list. Asking again and again would look like a faulty client. */
const denied = new Set();

/** Returns {entries, hasMore} or {problem}. */
async function list(prefix, pages) {
    if (denied.has(prefix)) {
        return listReadable(prefix);
    }
    const entries = [];
    let from = '';
    for (let page = 0; page < pages && from !== null; page++) {
        const {body, problem} = await call(`/v1/tree?prefix=${toUrl(prefix)}&limit=${PAGE_ENTRIES}&serializable${from}`);
        if (problem?.code === 'permission_denied') {
            denied.add(prefix);
            return listReadable(prefix);
        } else if (problem) {
            return {problem};
        }
        entries.push(...body.entries.map(entry => ({...entry, path: fromApi(entry.path)})));
        from = body.next === null ? null : `&from=${toUrl(fromApi(body.next))}`;
    }
    return {entries, hasMore: from !== null};
}

/** For a user who may read only some keys under the prefix. The space by prefix counts exactly those. */
async function listReadable(prefix) {
    const {body, problem} = await call(`/v1/space?prefix=${toUrl(prefix)}&depth=1&limit=${PAGE_ENTRIES}`);
    if (!body) {
        return {problem};
    }
    const {root} = body;
    if (root.keys === 1 && root.children.length === 0) {
        return {entries: [{path: prefix, folder: false}], hasMore: false};
    }
    // Numbered keys, such as job-1 and job-2, arrive as one prefix without a separator.
    const entries = root.children.filter(part => part.keys > 0)
        .map(({prefix: path, keys}) => ({path: fromApi(path), keys, folder: keys > 1 || isFolder(fromApi(path))}));
    return {entries: entries.sort((a, b) => a.path < b.path ? -1 : 1), hasMore: false};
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
        const {entries = [], hasMore, problem} = await list(prefix, this.#pages.get(prefix) ?? 1);
        const note = problem ? `${capitalized(problem.detail)}.` : entries.length === 0 ? 'No keys.' : null;
        const keys = [...entries.map(({path, folder}) => `${folder ? 'folder' : 'key'} ${toUrl(path)}`), ...note ? ['note'] : hasMore ? [`more ${toUrl(prefix)}`] : []];
        const byKey = new Map(entries.map((entry, i) => [keys[i], entry]));
        reconcile(parent, keys, key => byKey.has(key) ? this.#newEntry(byKey.get(key)) : note ? el('li', {class: 'hint'}) : this.#newMore(prefix));
        if (note) {
            text(parent.lastElementChild, note);
        }
        await Promise.all(entries.map((entry, i) => this.#drawEntry(parent.children[i], entry, prefix)));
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
