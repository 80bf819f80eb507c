// The selected key: its value, revisions and lease. A watch keeps them up to date.

import {call, Poller} from './api.js';
import {fromApi, hexDump, shown, toApi, toArray, toPlainText, toUrl, visible} from './bytes.js';
import {byId, el, replaceKeepingFocus, text} from './dom.js';
import {capitalized, count, size} from './format.js';
import {describeObject} from './kubernetes.js';
import {Stream} from './streams.js';

const REFRESH_MILLIS = 5000;
/** A key that changes all the time is read at most this often. */
const CHANGE_MILLIS = 500;
const TEXT_LENGTH_MAX = 65_536;
const HEX_BYTES_MAX = 1024;
const REVISIONS_MAX = 50;
const PATH_BYTES_MAX = 2000;

/** Returns {kv}, which is null if the key does not exist, or {problem}. */
async function read(key) {
    // A URL cannot hold every key. A transaction can, but it needs a majority.
    const fitsUrl = key.length <= PATH_BYTES_MAX && key !== '.' && key !== '..';
    const {body, problem} = await (fitsUrl ? call(`/v1/kv/${toUrl(key)}?serializable`) : call('/v1/txn', {then: [{get: toApi(key)}]}));
    if (!body && problem.code !== 'key_not_found') {
        return {problem};
    }
    let kv = body?.kv ?? body?.results[0].kvs[0];
    if (fitsUrl && (!kv || fromApi(kv.key) !== key)) {
        // A proxy may merge the slashes of a path, but leaves the query alone.
        kv = (await call(`/v1/kv?prefix=${toUrl(key)}&limit=1&serializable`)).body?.kvs.find(first => fromApi(first.key) === key);
    }
    return {kv: kv ? {...kv, key, value: fromApi(kv.value), lease: kv.lease === '0' ? null : BigInt.asUintN(64, BigInt(kv.lease)).toString(16)} : null};
}

export class KeyPanel {
    #poller = new Poller(byId('key'), REFRESH_MILLIS, () => this.#refresh());
    #key = '';
    /** The current version; null if the key does not exist. */
    #kv = null;
    #changes = [];
    #authors = new Map();
    /** The key's revision when its changes were last requested, and that time. */
    #listed = {revision: null, at: 0};
    /** The older change that the user chose; null for the current version. */
    #older = null;
    #drawnValue = null;
    #watch = null;
    #timer = 0;

    constructor(editor) {
        byId('edit').addEventListener('click', () => editor.edit(this.#kv));
        byId('delete').addEventListener('click', () => editor.remove(this.#kv));
        byId('download').addEventListener('click', () => {
            const href = URL.createObjectURL(new Blob([toArray(this.#drawnValue)], {type: 'application/octet-stream'}));
            el('a', {href, download: 'value'}).click();
            URL.revokeObjectURL(href);
        });
        for (const name of ['visibilitychange', 'viewchange']) {
            document.addEventListener(name, () => this.#follow());
        }
    }

    /** @param key empty for none */
    select(key) {
        if (key !== this.#key) {
            this.#key = key;
            this.#kv = this.#older = null;
            this.#changes = [];
            this.#authors = new Map();
            text(byId('key-title'), shown(key, 1000));
            this.#draw('Loading …');
        }
        byId('key').hidden = key === '';
        byId('no-key').hidden = key !== '';
        byId('key').scrollIntoView({block: 'nearest'});
    }

    #follow() {
        this.#watch?.close();
        if (!document.hidden && byId('key').checkVisibility() && this.#key.length <= PATH_BYTES_MAX) {
            this.#watch = new Stream(`/v1/watch?key=${toUrl(this.#key)}`, {event: () => this.#changed(), lost: () => {}, refused: () => {}});
            this.#watch.open();
        }
    }

    #changed() {
        if (this.#timer === 0) {
            this.#timer = setTimeout(() => {
                this.#timer = 0;
                this.#poller.now();
            }, CHANGE_MILLIS);
        }
    }

    async #refresh() {
        const key = this.#key;
        const {kv = null, problem} = await read(key);
        if (key !== this.#key) {
            return;
        }
        // A long history can have megabytes, so it does not follow every change.
        const isDue = this.#changes.length < REVISIONS_MAX || Date.now() >= this.#listed.at + REFRESH_MILLIS;
        const isChanged = (isDue && kv?.modRevision !== this.#listed.revision) || this.#changes.length === 0;
        this.#listed = isChanged ? {revision: kv?.modRevision, at: Date.now()} : this.#listed;
        this.#kv = kv;
        const note = problem ? `${capitalized(problem.detail)}.` : kv ? '' : 'This key does not exist.';
        this.#draw(note);
        const details = query => key.length <= PATH_BYTES_MAX && isChanged && !problem ? call(`${query}key=${toUrl(key)}`) : {};
        const [history, authors, lease] = await Promise.all([details('/v1/history?serializable&'), details('/v1/authors?'),
            kv?.lease ? call(`/v1/leases/${kv.lease}`) : {}]);
        if (key === this.#key) {
            this.#changes = history.body?.changes.slice(-REVISIONS_MAX).reverse() ?? (isChanged ? [] : this.#changes);
            this.#authors = authors.body ? new Map(authors.body.changes.map(change => [change.revision, change])) : this.#authors;
            text(byId('lease-time'), lease.body ? `${lease.body.remainingSeconds} of ${lease.body.ttlSeconds} s left` : '');
            this.#draw(note);
        }
    }

    #draw(note) {
        const kv = this.#kv;
        const older = this.#older;
        text(byId('key-note'), older ? `This is the value of revision ${older.revision}, not the current one.` : note);
        byId('key-facts').hidden = !kv;
        byId('edit').disabled = byId('delete').disabled = !kv || older !== null;
        if (kv) {
            const facts = {size: size(kv.value.length), version: count(kv.version), modified: kv.modRevision, created: kv.createRevision,
                lease: kv.lease ?? 'none'};
            Object.entries(facts).forEach(([name, value]) => text(byId(`key-${name}`), value));
        }
        this.#drawValue(older ? fromApi(older.value) : kv?.value ?? null);
        byId('revisions').hidden = this.#changes.length === 0;
        replaceKeepingFocus(byId('revision-rows'), this.#changes.map(change => this.#row(change, note)));
    }

    #drawValue(value) {
        byId('download').disabled = byId('value').hidden = value === null;
        if (value === this.#drawnValue) {
            return;
        }
        this.#drawnValue = value;
        const plain = toPlainText(value ?? '');
        const isCut = plain === null ? value.length > HEX_BYTES_MAX : plain.length > TEXT_LENGTH_MAX;
        const object = value === null ? null : describeObject(this.#key, value);
        text(byId('key-object'), object ?? '');
        text(byId('value-title'), `${plain === null ? 'Bytes' : plain === '' ? 'Empty value' : 'Value'}${isCut ? ' (only the beginning)' : ''}`);
        text(byId('value-text'), plain?.slice(0, TEXT_LENGTH_MAX) ?? hexDump(value.slice(0, HEX_BYTES_MAX)));
        byId('value-text').classList.toggle('hex', plain === null);
        byId('value').open = plain !== null || object === null;
    }

    #row(change, note) {
        const {revision, value, version} = change;
        const isCurrent = revision === this.#kv?.modRevision;
        const button = el('button', {type: 'button', class: 'link', disabled: value === undefined}, revision);
        button.addEventListener('click', () => {
            this.#older = isCurrent ? null : change;
            this.#draw(note);
        });
        const author = this.#authors.get(revision);
        return el('tr', {'aria-current': (this.#older ? this.#older.revision === revision : isCurrent) ? 'true' : null},
            el('th', {scope: 'row'}, button),
            el('td', {class: 'words'}, value === undefined ? 'deleted' : isCurrent ? `version ${version}, current` : `version ${version}`),
            el('td', {class: 'words'}, author ? visible(author.client.name) : '–', author ? el('small', {}, visible(author.client.agent)) : null),
            el('td', {}, author ? new Date(author.atMillis).toLocaleString('sv-SE') : '–'));
    }
}
