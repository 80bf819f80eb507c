// The checks of the overview and of the key browser. page.mjs runs them, and supplies the functions that open pages.

import assert from 'node:assert/strict';
import {once} from 'node:events';
import {readFileSync} from 'node:fs';
import * as http from 'node:http';
import * as net from 'node:net';

const MARKUP = '<img src=x onerror=alert(1)>';

/** A TCP forwarder on another port, like an SSH tunnel. Returns its URL. */
export function tunnel(url) {
    const {hostname, port} = new URL(url);
    return listen(net.createServer(socket => {
        const member = net.connect(port, hostname);
        socket.on('error', () => member.destroy()).pipe(member).on('error', () => socket.destroy()).pipe(socket);
    }));
}

/** An HTTP proxy that replaces the Host header with the member's address. Returns its URL. */
function proxy(url) {
    return listen(http.createServer((request, response) => {
        const options = {method: request.method, headers: {...request.headers, host: new URL(url).host}};
        const forwarded = http.request(url + request.url, options, answer => answer.pipe(response.writeHead(answer.statusCode, answer.headers)));
        response.on('close', () => forwarded.destroy());
        request.pipe(forwarded).on('error', () => response.destroy());
    }));
}

async function listen(server) {
    await once(server.listen(0, '127.0.0.1').unref(), 'listening');
    return `http://localhost:${server.address().port}`;
}

/** A protobuf field with bytes, shorter than 128. */
function field(number, bytes) {
    return String.fromCharCode(number * 8 + 2, bytes.length) + bytes;
}

export function shows(page, selector, text) {
    return page.locator(selector).filter({hasText: text}).first().waitFor();
}

function click(page, name) {
    return page.getByRole('button', {name, exact: true}).click();
}

export function viewChecks(url, open) {
    const path = key => `${url}/v1/kv/${encodeURIComponent(key)}`;
    const get = async key => (await fetch(`${path(key)}?raw`)).text();
    const put = async (key, value, query = '') => {
        const headers = {'Content-Type': 'application/octet-stream', 'User-Agent': MARKUP};
        assert.equal((await fetch(path(key) + query, {method: 'PUT', headers, body: Buffer.from(value, 'latin1')})).status, 200);
    };
    const openKey = async (key, base = url) => open(`${base}/#keys/${encodeURIComponent(key)}`);
    const replace = async (page, value) => {
        await page.locator('#editor-value').fill(value);
        await click(page, 'Save …');
        await click(page, 'Replace');
    };

    return {
        'shows the charts, the clients and the space, with names as text': async () => {
            await put('/registry/pods/default/web-1',
                `k8s\0${field(1, field(1, 'v1') + field(2, 'Pod'))}${field(2, field(1, field(1, 'web-1') + field(3, 'default')))}`);
            await put('/registry/secrets/default/token', `k8s:enc:aescbc:v1:key1:${'\xfe'.repeat(3000)}`);
            await put('/registry/example.com/widgets/default/w', '{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"w"}}');
            await put(`${MARKUP}/a`, MARKUP.repeat(100));
            const page = await open(url);
            await shows(page, '#headline', /^Everything is well$/);
            await shows(page, '#client-rows small', MARKUP);
            await shows(page, '#treemap .group', MARKUP);
            await shows(page, '#chart-size .hint', '% of the quota');
            await page.locator('#chart-size .line[d^=M]').waitFor({state: 'attached'});
            assert.equal(await page.locator('#charts .line[d^=M]').count() >= 3, true);
            await page.locator('#space-rows').getByRole('button', {name: '/registry/'}).click();
            await page.locator('#space-rows').getByRole('button', {name: 'pods/'}).click();
            await shows(page, '#space-rows small', 'pods in namespace default');
            assert.equal(await page.locator('img').count(), 0);
            await page.context().close();
        },

        'sums up the prefixes that the table of the space has no room for': async () => {
            for (let i = 0; i < 11; i++) {
                await put(`parts/${'abcdefghijk'[i]}/key`, '');
            }
            const page = await open(url);
            await page.locator('#space-rows').getByRole('button', {name: 'parts/'}).click();
            await shows(page, '#space-rows tr', /^other3/);
            await page.context().close();
        },

        'shows the current size of the store, like the space, instead of the last sample': async () => {
            const page = await open(url);
            const samples = await (await fetch(`${url}/v1/incidents/cluster?since=0`)).text();
            const outdated = samples.replaceAll(/"storeBytes":\d+/g, '"storeBytes":1');
            await page.route('**/v1/incidents/cluster*', route => route.fulfill({contentType: 'application/json', body: outdated}));
            await page.reload();
            await page.locator('#chart-size .line[d^=M]').waitFor({state: 'attached'});
            await shows(page, '#space-hint', /^\d+ keys with [\d.]+ KiB \(\d+ % of the store\)/);
            const kibibytes = (await (await fetch(`${url}/v1/status`)).json()).store.size.bytes / 1024;
            assert.equal(await page.locator('#chart-size .value').textContent(), `${kibibytes.toFixed(kibibytes < 10 ? 1 : 0)} KiB`);
            await page.context().close();
        },

        'shows the times in an old incident as relative to it': async () => {
            const page = await open(url);
            const samples = await (await fetch(`${url}/v1/incidents/cluster?since=0`)).text();
            const old = samples.replaceAll(/"detail":"[^"]*"/g, '"detail":"last heard 3.1 s ago"');
            await page.route('**/v1/incidents/cluster*', route => route.fulfill({contentType: 'application/json', body: old}));
            await page.reload();
            await shows(page, '#incident-list', /Last heard 3.1 s earlier/);
            await page.context().close();
        },

        'names the objects of Kubernetes': async () => {
            const page = await open(`${url}/#keys`);
            for (const [parts, text] of [
                [['/registry/', 'pods/', 'default/', 'web-1'], 'Pod web-1 in namespace default (v1)'],
                [['example.com/', 'widgets/', 'default/', 'w'], 'Widget w (example.com/v1)'],
                [['secrets/', 'default/', 'token'], 'Encrypted by the API server (provider aescbc, key key1)']]) {
                let level = page.locator('#tree');
                for (const part of parts) {
                    const entry = level.getByText(part, {exact: true});
                    await entry.click();
                    level = entry.locator('xpath=ancestor::li[1]');
                }
                await shows(page, '#key-object', text);
            }
            await page.context().close();
        },

        'follows a key, with its lease, its revisions and their authors': async () => {
            const id = '7fedcba987654321';
            await fetch(`${url}/v3/lease/grant`, {method: 'POST', body: JSON.stringify({ID: BigInt(`0x${id}`).toString(), TTL: 600})});
            await put('app/colour', 'red', `?lease=${id}`);
            const page = await openKey('app/colour');
            await shows(page, '#key-lease', id);
            await shows(page, '#lease-time', 'of 600 s left');
            await put('app/colour', MARKUP, `?lease=${id}`);
            await put('app/size', '9');
            await shows(page, '#value-text', MARKUP);
            await shows(page, '#tree a', 'size');
            await page.locator('#revision-rows tr').filter({hasText: 'version 1'}).filter({hasText: MARKUP}).getByRole('button').click();
            await shows(page, '#value-text', 'red');
            await page.locator('#revision-rows tr').filter({hasText: 'current'}).getByRole('button').click();
            await click(page, 'Edit');
            await replace(page, 'blue');
            await shows(page, '#value-text', 'blue');
            await fetch(`${url}/v1/leases/${id}`, {method: 'DELETE'});
            await shows(page, '#key-note', 'This key does not exist');
            await page.context().close();
        },

        'reaches every revision, and shows an earlier one with its own facts': async () => {
            for (let version = 1; version <= 1060; version++) {
                await put('busy', version === 1 ? 'x'.repeat(300) : `v${version}`);
            }
            const page = await openKey('busy');
            const versions = [];
            for (const [first, hint] of [[1060, 'Older ones exist'], [1010, 'Older ones exist'], [10, 'These are the oldest']]) {
                if (versions.length > 0) {
                    await click(page, 'Older');
                }
                await shows(page, '#revision-rows tr:first-child td', new RegExp(`^version ${first}\\b`));
                await shows(page, '#revisions-hint', hint);
                versions.push(...(await page.locator('#revision-rows td:nth-child(2)').allTextContents()).map(words => parseInt(words.slice(8))));
                assert.equal(await page.locator('#revision-rows tr').filter({hasNotText: MARKUP}).count(), 0, 'each change has its author');
            }
            assert.deepEqual(versions, Array.from({length: 1060}, (_, i) => 1060 - i));
            const oldest = page.locator('#revision-rows button').last();
            await oldest.click();
            await shows(page, '#key-note', 'not the current one');
            assert.deepEqual(await page.locator('#key-facts dd:visible').allInnerTexts(), ['300 B', '1', await oldest.textContent(), 'none']);

            await click(page, 'Newer');
            await shows(page, '#revision-rows tr:first-child td', /^version 1010$/);
            const revision = Number(await page.locator('#revision-rows button').first().textContent());
            await fetch(`${url}/v1/compact`, {method: 'POST', headers: {'Content-Type': 'application/json'}, body: JSON.stringify({revision})});
            await click(page, 'Older');
            await shows(page, '#revisions-hint', 'was compacted');
            await page.context().close();
        },

        'asks before it writes, and does not overwrite a change that it has not shown': async () => {
            const page = await openKey('app/size', await tunnel(url));
            await click(page, 'Edit');
            await put('app/size', '10');
            await replace(page, '11');
            await shows(page, '#editor-error', 'the key has changed since revision');
            await click(page, 'Cancel');
            await shows(page, '#value-text', '10');
            await click(page, 'Delete');
            await shows(page, '#editor-question', 'Delete app/size (revision');
            await click(page, 'Cancel');
            assert.equal(await get('app/size'), '10');
            await click(page, 'Delete');
            await page.locator('#editor-submit').click();
            await shows(page, '#key-note', 'This key does not exist');
            assert.match(await get('app/size'), /key_not_found/);
            await page.context().close();
        },

        'creates keys and edits bytes through a proxy': async () => {
            await put('bytes', 'a\r\n\xff');
            const page = await openKey('bytes', await proxy(url));
            await shows(page, '#value-text', '61 0d 0a ff');
            await click(page, 'Edit');
            await replace(page, btoa('\x00\xfe'));
            await shows(page, '#value-text', '00 fe');
            const [download] = await Promise.all([page.waitForEvent('download'), click(page, 'Download')]);
            assert.equal(readFileSync(await download.path(), 'hex'), '00fe');
            await click(page, 'New key');
            await page.locator('#editor-key').fill('..');
            await page.locator('#editor-value').fill('grüß');
            await click(page, 'Save …');
            await click(page, 'Create');
            await shows(page, '#value-text', 'grüß');
            await page.context().close();
        },
    };
}
