// The selected key: its value, revisions and lease. A watch keeps them up to date.

import {call, Poller} from './api.js';
import {fromApi, hexDump, shown, toApi, toArray, toPlainText, toUrl, visible} from './bytes.js';
import {byId, el, replaceKeepingFocus, text} from './dom.js';
import {capitalized, count, size} from './format.js';
import {describeObject} from './kubernetes.js';
import {Stream} from './streams.js';
import {journeyLink} from './tabs.js';

const REFRESH_MILLIS = 5000;
/** A key that changes all the time is read at most this often. */
const CHANGE_MILLIS = 500;
const TEXT_LENGTH_MAX = 65_536;
const HEX_BYTES_MAX = 1024;
/** The newest page is small, because it is read again after each change. */
const NEWEST_REVISIONS = 50;
const OLDER_REVISIONS = 1000;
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

/**
 * Returns {changes, next, authors} with the newest change first, or {problem}.
 *
 * @param page null for the newest changes
 */
async function readRevisions(key, page) {
    if (key.length > PATH_BYTES_MAX) {
        return {problem: {detail: 'the key is too long for a URL'}};
    }
    const range = page === null ? `limit=${NEWEST_REVISIONS}` : `limit=${OLDER_REVISIONS}&page=${page}`;
    const {body, problem} = await call(`/v1/history?serializable&key=${toUrl(key)}&${range}`);
    if (!body) {
        return {problem};
    }
    const changes = body.changes.toReversed();
    const before = page === null ? '' : `&before=${changes[0].revision + 1}`;
    const authors = changes.length === 0 ? {} : await call(`/v1/authors?key=${toUrl(key)}${before}`);
    return {changes, next: body.next ?? null, authors: new Map(authors.body?.changes.map(change => [change.revision, change]))};
}

export class KeyPanel {
    #poller = new Poller(byId('key'), REFRESH_MILLIS, () => this.#refresh());
    #key = '';
    /** The current version; null if the key does not exist. */
    #kv = null;
    /** The page of revisions that is shown; see readRevisions. */
    #revisions = {};
    /** The tokens of the pages that the user has turned to. The last one is shown, or else the newest page. */
    #pages = [];
    /** The key's revision when its changes were last requested, and that time; null if they must be requested. */
    #listed = null;
    /** The older change that the user chose; null for the current version. */
    #older = null;
    #note = '';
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
        byId('older-revisions').addEventListener('click', () => this.#turn([...this.#pages, this.#revisions.next]));
        byId('newer-revisions').addEventListener('click', () => this.#turn(this.#pages.slice(0, -1)));
        for (const name of ['visibilitychange', 'viewchange']) {
            document.addEventListener(name, () => this.#follow());
        }
    }

    /** @param key empty for none */
    select(key) {
        if (key !== this.#key) {
            this.#key = key;
            this.#kv = this.#older = this.#listed = null;
            this.#revisions = {};
            this.#pages = [];
            text(byId('key-title'), shown(key, 1000));
            this.#note = 'Loading …';
            this.#draw();
        }
        byId('key').hidden = key === '';
        byId('no-key').hidden = key !== '';
        byId('key').scrollIntoView({block: 'nearest'});
    }

    #turn(pages) {
        this.#pages = pages;
        this.#listed = null;
        this.#drawRevisions();
        this.#poller.now();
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
        this.#kv = kv;
        this.#note = problem ? `${capitalized(problem.detail)}.` : kv ? '' : 'This key does not exist.';
        this.#draw();
        const pages = this.#pages;
        const listed = {revision: kv?.modRevision, at: Date.now()};
        const [revisions, lease] = await Promise.all([!problem && this.#isListDue() ? readRevisions(key, pages.at(-1) ?? null) : null,
            kv?.lease ? call(`/v1/leases/${kv.lease}`) : {}]);
        if (key === this.#key && pages === this.#pages) {
            text(byId('lease-time'), lease.body ? `${lease.body.remainingSeconds} of ${lease.body.ttlSeconds} s left` : '');
            if (revisions) {
                this.#revisions = revisions;
                this.#listed = listed;
                this.#drawRevisions();
            }
        }
    }

    #isListDue() {
        const {next, problem} = this.#revisions;
        if (this.#listed === null || (problem && problem.code !== 'revision_compacted')) {
            return true;
        }
        // A key that does not exist may have been created and deleted in the meantime. Older pages do not change.
        const mayHaveChanged = this.#pages.length === 0 && (!this.#kv || this.#kv.modRevision !== this.#listed.revision);
        // A long history can have megabytes, so it does not follow every change.
        return mayHaveChanged && (next === null || Date.now() >= this.#listed.at + REFRESH_MILLIS);
    }

    #draw() {
        const older = this.#older;
        // The history does not say at which revision the key was created.
        const drawn = older ? {value: fromApi(older.value), version: older.version, modRevision: older.revision, lease: older.lease} : this.#kv;
        text(byId('key-note'), older ? `This is the value of revision ${older.revision}, not the current one.` : this.#note);
        byId('key-facts').hidden = !drawn;
        byId('key-created').parentElement.hidden = byId('lease-time').hidden = older !== null;
        byId('edit').disabled = byId('delete').disabled = !this.#kv || older !== null;
        if (drawn) {
            const facts = {size: size(drawn.value.length), version: count(drawn.version), modified: drawn.modRevision,
                created: drawn.createRevision ?? '', lease: drawn.lease ?? 'none'};
            Object.entries(facts).forEach(([name, value]) => text(byId(`key-${name}`), value));
        }
        this.#drawValue(drawn?.value ?? null);
        this.#drawRevisions();
    }

    #drawRevisions() {
        const {changes = [], next = null, authors, problem} = this.#revisions;
        const isPaged = next !== null || this.#pages.length > 0;
        const range = `Revisions ${changes.at(0)?.revision} to ${changes.at(-1)?.revision}. ${next ? 'Older ones exist.' : 'These are the oldest.'}`;
        text(byId('revisions-hint'), problem ? `The revisions cannot be listed: ${problem.detail}.` : isPaged && changes.length > 0 ? range : '');
        byId('revision-pages').hidden = !isPaged && !problem;
        byId('older-revisions').disabled = next === null || this.#listed === null;
        byId('newer-revisions').disabled = this.#pages.length === 0;
        byId('revisions').hidden = changes.length === 0;
        replaceKeepingFocus(byId('revision-rows'), changes.map(change => this.#row(change, authors.get(change.revision))));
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

    #row(change, author) {
        const {revision, value, version} = change;
        const isCurrent = revision === this.#kv?.modRevision;
        const button = el('button', {type: 'button', class: 'link', disabled: value === undefined}, revision);
        button.addEventListener('click', () => {
            this.#older = isCurrent ? null : change;
            this.#draw();
        });
        return el('tr', {'aria-current': (this.#older ? this.#older.revision === revision : isCurrent) ? 'true' : null},
            el('th', {scope: 'row'}, button),
            el('td', {class: 'words'}, value === undefined ? 'deleted' : isCurrent ? `version ${version}, current` : `version ${version}`),
            el('td', {class: 'words'}, author ? visible(author.client.name) : '–', author ? el('small', {}, visible(author.client.agent)) : null),
            el('td', {}, author ? new Date(author.atMillis).toLocaleString('sv-SE') : '–',
                el('small', {}, el('a', {href: journeyLink(revision), 'aria-label': `Journey of revision ${revision}`}, 'journey'))));
    }
}
