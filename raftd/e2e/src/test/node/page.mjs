// Checks raftd's page in a real browser; see PageIT.
//
//     node page.mjs BROWSER ID=URL,ID=URL,ID=URL FOLDER
//
// The first check that fails ends the script with status 1. Screenshots are written to the folder.

import assert from 'node:assert/strict';
import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {createInterface} from 'node:readline';
import {chromium} from 'playwright-core';
import {shows, tunnel, viewChecks} from './views.mjs';

const [, , executablePath, members, folder] = process.argv;
const urls = new Map(members.split(',').map(pair => pair.split('=')).map(([id, url]) => [Number(id), url]));
const replies = createInterface({input: process.stdin})[Symbol.asyncIterator]();
const WIDE = {width: 1400, height: 900};
/** Just wide enough for all columns of the clients. */
const LAPTOP = {width: 1040, height: 800};
const NARROW = {width: 500, height: 800};
const PHONE = {width: 375, height: 800};
const TIMEOUT_MILLIS = 20_000;
const TOTAL_MILLIS_MAX = 600_000;
// Browsers cancel their requests when the machine's network interfaces change.
const NETWORK_CHANGED = /net::ERR_NETWORK_CHANGED/;

setTimeout(() => {
    console.log('the script took too long');
    process.exit(3);
}, TOTAL_MILLIS_MAX).unref();

const profile = mkdtempSync(join(tmpdir(), 'raftd-page-'));
const browser = await chromium.launch({executablePath, args: ['--no-sandbox', '--disable-gpu', '--disable-quic', '--no-first-run',
    '--disable-background-networking', '--disable-component-update', '--disable-sync', `--disk-cache-dir=${profile}`]});
const browserErrors = [];
/** Id of the member that was killed. */
let killed = null;
/** The page that was opened last. */
let current = null;

/** The browser also logs the request for a key or a lease that was deleted, and for revisions that were compacted or do not exist. */
function isExpected(error, url) {
    return NETWORK_CHANGED.test(error) || /status of 404/.test(error) && /\/v1\/(kv|leases)\//.test(url)
        || /status of 410/.test(error) && url.includes('/v1/history?')
        || /status of 404/.test(error) && url.includes('/v1/journey/cluster?revision=');
}

async function open(url, options = {}) {
    const context = await browser.newContext({viewport: WIDE, colorScheme: 'light', ...options});
    context.setDefaultTimeout(TIMEOUT_MILLIS);
    const page = await context.newPage();
    page.on('console', message => {
        const source = message.location().url;
        if (message.type() === 'error' && !isExpected(message.text(), source)) {
            browserErrors.push(`${message.text()} (${source})`);
        }
    });
    page.on('pageerror', error => browserErrors.push(error.stack));
    current = page;
    await load(page, url);
    return page;
}

/** Opens the Raft tab, and waits for the frames of all members. */
async function openRaft(url, options = {}) {
    const page = await open(`${url}/#raft`, options);
    await allLive(page);
    return page;
}

function allLive(page) {
    return page.locator('#members .card:is(.leader, .follower)').nth(urls.size - 1).waitFor();
}

/** Retries, because a change of the network can cancel the requests for parts of the page. */
async function load(page, url) {
    for (let tries = 1; ; tries++) {
        try {
            await page.goto(url);
            await page.locator('#summary').filter({hasNotText: 'Connecting'}).waitFor({timeout: TIMEOUT_MILLIS / 4});
            return;
        } catch (error) {
            if (tries === 3) {
                throw error;
            }
        }
    }
}

/** Asks PageIT to kill or start a member. */
async function request(command) {
    console.log(command);
    const {value} = await replies.next();
    assert.equal(value, 'done');
}

async function put(url, count) {
    let last = 0;
    for (let i = 1; i <= count; i++) {
        const response = await fetch(`${url}/v1/kv/key-${i}`, {method: 'PUT', headers: {'Content-Type': 'application/json'},
            body: JSON.stringify({value: `value ${i}`})});
        assert.equal(response.status, 200);
        last = (await response.json()).index;
    }
    return last;
}

function summary(page, pattern) {
    return page.locator('#summary').filter({hasText: pattern}).waitFor();
}

function event(page, pattern) {
    return page.locator('#event-list li').filter({hasText: pattern}).first().waitFor();
}

function cell(page, id, index) {
    return page.locator(`#grid [role=row][data-key="${id}"] [role=gridcell][data-key="${index}"]`);
}

function journeyShown(page, index) {
    return page.locator('#journey-details h3').filter({hasText: new RegExp(`^Entry ${index},`)}).waitFor();
}

/** Requests the journey again until it includes all members. On a busy machine, a member can respond too late. */
async function completeJourney(page) {
    while (await page.locator('#journey-details .lane .track').count() < 3) {
        await Promise.all([page.waitForResponse(/journey.cluster/), page.locator('#journey-form button').click()]);
    }
}

async function leader() {
    const {lead} = await (await fetch(`${[...urls.values()][killed === 1 ? 1 : 0]}/v1/status`)).json();
    return lead;
}

function follower(lead) {
    return [...urls.keys()].find(id => id !== lead && id !== killed);
}

async function saveScreenshot(page, name) {
    await page.screenshot({path: join(folder, `${name}.png`), fullPage: true});
}

/** Checks the page in both themes and at all widths. */
async function checkAppearance(page, name) {
    for (const colorScheme of ['light', 'dark']) {
        await page.emulateMedia({colorScheme});
        for (const size of [PHONE, NARROW, LAPTOP, WIDE]) {
            const variant = `${name}-${size.width}-${colorScheme}`;
            await page.setViewportSize(size);
            await saveScreenshot(page, variant);
            assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `${variant} scrolls sideways`);
            assert.deepEqual(await page.evaluate(overflowingCards), [], `cards with numbers of eight digits, ${variant}`);
            assert.deepEqual(await page.evaluate(overflowingCells), [], `cells of tables, ${variant}`);
            assert.deepEqual(await page.evaluate(poorContrasts), [], `contrast, ${variant}`);
        }
    }
}

const checks = {
    'shows the members and their leader': async () => {
        const lead = await leader();
        const page = await openRaft(urls.get(follower(lead)));
        await summary(page, new RegExp(`Member ${lead} is the leader in term \\d+ · 3 of 3 members connected`));
        await summary(page, /connected · restorable up to revision \d+/);
        await summary(page, / · 1 more voter may fail$/);
        await page.locator('.node.leads .id').filter({hasText: String(lead)}).waitFor();
        assert.equal(await page.locator('#members .card').count(), 3);
    },

    'shows the numbers of watches and leases': async () => {
        const member = follower(await leader());
        const url = urls.get(member);
        const granted = await fetch(`${url}/v1/leases`, {method: 'POST', headers: {'Content-Type': 'application/json'},
            body: JSON.stringify({ttlSeconds: 600})});
        assert.equal(granted.status, 200);
        const watch = new AbortController();
        await fetch(`${url}/v1/watch?prefix=`, {signal: watch.signal});
        for (const name of ['leases', 'watches']) {
            await current.locator(`#members [data-key="${member}"] [data-key="${name}"] dd`).getByText('1', {exact: true}).waitFor({state: 'attached'});
        }
        watch.abort();
        // The checkpoints of a lease would add log entries during the later checks.
        const revoked = await fetch(`${url}/v1/leases/${(await granted.json()).id}`, {method: 'DELETE'});
        assert.equal(revoked.status, 200);
    },

    'shows the messages and log entries of a write': async () => {
        const page = current;
        const dots = page.locator('#picture .dot.append').first().waitFor({state: 'attached'});
        const last = await put(urls.get(follower(await leader())), 5);
        await dots;
        for (const id of urls.keys()) {
            await cell(page, id, last).and(page.locator('.stable.committed.applied')).waitFor();
        }
        await page.waitForFunction(() => [...document.querySelectorAll('.mark')].filter(m => m.textContent === 'ACD').length === 3);
        for (const type of ['MsgProp', 'MsgApp', 'MsgAppResp']) {
            await page.locator('#message-list li b').getByText(type, {exact: true}).first().waitFor();
        }
        await saveScreenshot(page, 'wide-light');
    },

    'shows the journey of a clicked entry': async () => {
        const page = current;
        const index = await put([...urls.values()][0], 1);
        // a click on an entry that the page has yet to receive does nothing
        await cell(page, 2, index).and(page.locator('.applied')).click();
        await journeyShown(page, index);
        assert.match(await page.locator('#journey-details .entry').textContent(), /^put "?key-1/);
        await page.waitForFunction(() => document.querySelector('#journey-details .timeline').getBoundingClientRect().bottom <= innerHeight);
        assert.equal(await page.locator('.cell[aria-selected=true]').count(), 3);
        await completeJourney(page);
        const stages = await page.locator('#journey-details td:nth-child(3)').allTextContents();
        for (const stage of [/^MsgApp sent to/, /^durable/, /^acknowledgement received from/, /^committed/, /^applied/]) {
            assert.ok(stages.some(s => stage.test(s)), `${stage} is not among ${stages}`);
        }
        await saveScreenshot(page, 'journey');
    },

    'finds a write by its revision': async () => {
        const url = [...urls.values()][0];
        const index = await put(url, 1);
        const {kv} = await (await fetch(`${url}/v1/kv/key-1`)).json();
        const page = await openRaft(url);
        await page.locator('#revision').fill('999999');
        await page.locator('#revision-form button').click();
        await page.locator('#journey-summary').filter({hasText: 'has not reached revision 999999'}).waitFor();
        await page.goto(`${url}/#keys/key-1`);
        await page.getByRole('link', {name: `Journey of revision ${kv.modRevision}`, exact: true}).waitFor();
        await saveScreenshot(page, 'revision-link');
        await page.getByRole('link', {name: `Journey of revision ${kv.modRevision}`, exact: true}).click();
        await journeyShown(page, index);
        assert.match(await page.locator('#journey-summary').textContent(), new RegExp(`^Revision ${kv.modRevision} is entry ${index}\\.`));
        await saveScreenshot(page, 'revision');
        await page.context().close();
    },

    'works with the keyboard, with visible focus': async () => {
        const page = await openRaft([...urls.values()][0]);
        const focused = [];
        for (let i = 0; i < 17; i++) {
            await page.keyboard.press('Tab');
            focused.push(await page.evaluate(() => {
                const element = document.activeElement;
                const style = getComputedStyle(element);
                return {name: element.id || element.getAttribute('role') || element.type || element.localName,
                    outlined: style.outlineStyle !== 'none' && parseFloat(style.outlineWidth) >= 2};
            }));
        }
        assert.deepEqual(focused.map(s => s.name),
            ['skip', 'overview-tab', 'keys-tab', 'raft-tab', 'theme', 'pause', 'animation', 'summary', 'summary', 'summary', 'gridcell', 'index',
                'submit', 'revision', 'submit', 'event-list', 'message-list']);
        assert.ok(focused.every(s => s.outlined), JSON.stringify(focused));
        await page.locator('#grid [tabindex="0"]').focus();
        const label = () => page.evaluate(() => document.activeElement.getAttribute('aria-label'));
        const before = await label();
        await page.keyboard.press('ArrowDown');
        await page.keyboard.press('ArrowLeft');
        const after = await label();
        const [index, member] = before.match(/\d+/g).map(Number);
        assert.match(after, new RegExp(`^Entry ${index - 1} on member ${member + 1}, term \\d+, durable, applied$`));
        await page.keyboard.press('Enter');
        await journeyShown(page, index - 1);
        await page.keyboard.press('Home');
        assert.match(await label(), new RegExp(`ntry \\d+ on member ${member + 1}`));
        await page.keyboard.press('End');
        assert.match(await label(), new RegExp(`^Entry ${index} `));
        await page.locator('#theme').focus();
        await page.keyboard.press('Enter');
        await page.keyboard.press('Enter');
        assert.equal(await page.evaluate(() => document.documentElement.dataset.theme), 'dark');
        const typed = await put([...urls.values()][0], 1);
        await page.locator('#index').focus();
        await page.keyboard.type(String(typed));
        await page.keyboard.press('Enter');
        await journeyShown(page, typed);
        await page.context().close();
    },

    ...viewChecks([...urls.values()][0], open),

    'shows the election after the leader was killed, through a tunnel': async () => {
        const lead = await leader();
        const page = await openRaft(await tunnel(urls.get(follower(lead))));
        killed = lead;
        await request(`@kill ${lead}`);
        await event(page, new RegExp(`Member ${lead} is not reachable`));
        await event(page, /Member \d requested pre-votes for term/);
        await event(page, /Member \d requested votes for term/);
        await summary(page, /Member \d is the leader in term \d+ · 2 of 3 members connected/);
        const next = await leader();
        assert.notEqual(next, lead);
        await event(page, new RegExp(`Member ${next} is the leader in term`));
        await page.locator(`#picture .node.away[data-key="${lead}"]`).waitFor({state: 'attached'});
        await page.locator(`#members .card.away[data-key="${lead}"] .state`).getByText('not reachable').waitFor();
        const last = await put(urls.get(next), 2);
        await cell(page, next, last).and(page.locator('.applied')).waitFor();
        await cell(page, lead, last).and(page.locator('.missing')).waitFor();
        await cell(page, lead, last).and(page.getByLabel(`The state of entry ${last} on member ${lead} is unknown`)).waitFor();
        await saveScreenshot(page, 'killed');
        await page.setViewportSize(NARROW);
        await saveScreenshot(page, 'killed-narrow');
    },

    'says in the first line that a member is down': async () => {
        await current.locator('#overview-tab').click();
        await shows(current, '.bad #headline', `Member ${killed} is down: one more failure stops writes`);
        await shows(current, '.tile.down', `Member ${killed}`);
        await checkAppearance(current, 'down');
    },

    'lists the incidents of all members': async () => {
        const incident = pattern => current.locator('#incident-list li').filter({hasText: pattern}).first().waitFor();
        await incident(/Member \d leads term \d+.* reported by members? \d/);
        await incident(new RegExp(`Member ${killed} |to member ${killed} `));
        await current.locator('#peak-list li').filter({hasText: /Slowest disk sync: \d+ ms on member \d/}).waitFor();
        assert.doesNotMatch(await current.locator('#incident-list').textContent(), /\d \w+ ago/);
        await saveScreenshot(current, 'incidents');
    },

    'reconnects to a restarted member': async () => {
        await current.locator('#raft-tab').click();
        await request(`@start ${killed}`);
        await allLive(current);
        await summary(current, /3 of 3 members connected/);
        await event(current, new RegExp(`Member ${killed} is connected again`));
    },

    'shows a new member and that it is not reachable': async () => {
        const page = current;
        const url = `${urls.get(await leader())}/v1/members`;
        const added = await fetch(url, {method: 'POST', headers: {'Content-Type': 'application/json'},
            body: JSON.stringify({id: 4, peerUrl: 'http://127.0.0.1:9', learner: true})});
        assert.equal(added.status, 200, await added.text());
        await event(page, /New configuration: voters \{1, 2, 3}, learners \{4}/);
        await shows(page, '#members .card.away[data-key="4"]', 'not reachable');
        assert.equal(await page.locator('#grid [role=row][data-key="4"]').count(), 1);
        const removed = await fetch(`${url}/4`, {method: 'DELETE'});
        assert.equal(removed.status, 200, await removed.text());
        await page.locator('#members .card[data-key="4"]').waitFor({state: 'detached'});
    },

    'does not animate messages if the user prefers reduced motion': async () => {
        const page = await openRaft([...urls.values()][0], {reducedMotion: 'reduce'});
        assert.equal(await page.locator('#animation').getAttribute('aria-pressed'), 'false');
        await put([...urls.values()][0], 3);
        await page.locator('#message-list li').first().waitFor();
        assert.equal(await page.locator('.dot').count(), 0);
    },

    'does not change while paused': async () => {
        const page = current;
        await page.locator('#pause').click();
        const before = await page.locator('#members').textContent();
        await put([...urls.values()][0], 3);
        assert.equal(await page.locator('#members').textContent(), before);
        await page.locator('#pause').click();
        await page.waitForFunction(text => document.getElementById('members').textContent !== text, before);
    },

    'reports skipped updates': async () => {
        const url = [...urls.values()][0];
        const frame = await firstFrame(url);
        const context = await browser.newContext({viewport: WIDE});
        await context.route(`${url}/v1/live?cluster=true`, route => route.fulfill({contentType: 'text/event-stream',
            body: `${frame}\n\nevent: dropped\ndata: {"frames":7}\n\n${frame}\n\n`}));
        const page = await context.newPage();
        await page.goto(`${url}/#raft`);
        await event(page, /This browser is too slow: 7 updates of member 1 skipped/);
        await page.locator('#members .card[data-key="1"] [data-key="skipped updates"] dd').filter({hasText: /^[1-9]/}).waitFor({state: 'attached'});
        await context.close();
    },

    // A real election can end before the page learns that the leader is gone.
    'reports that there is no leader': async () => {
        const lead = await leader();
        const url = urls.get(follower(lead));
        const body = `${await firstFrame(url)}\n\nevent: lost\ndata: {"member":${lead},"answered":false}\n\n`;
        const context = await browser.newContext({viewport: WIDE});
        await context.route(`${url}/v1/live?cluster=true`, route => route.fulfill({contentType: 'text/event-stream', body}));
        const page = await context.newPage();
        await page.goto(`${url}/#raft`);
        await event(page, new RegExp(`Member ${lead} is not reachable`));
        await event(page, /No leader is known/);
        await context.close();
    },

    'is readable in both themes and at all widths': async () => {
        await Promise.all(browser.contexts().map(context => context.close()));
        const page = await openRaft([...urls.values()][1]);
        const index = await put([...urls.values()][1], 3);
        await page.locator('#index').fill(String(index));
        await page.locator('#journey-form button').click();
        await journeyShown(page, index);
        await checkAppearance(page, 'raft');
        await page.locator('#overview-tab').click();
        await shows(page, '#client-rows tr', '%');
        await shows(page, '#treemap .group', '/registry/');
        await checkAppearance(page, 'overview');
        await page.locator('#keys-tab').click();
        await page.locator('#tree').getByText('bytes').click();
        await shows(page, '#revision-rows tr', 'current');
        await checkAppearance(page, 'keys');
    },

    'causes no errors in the browser': async () => {
        assert.deepEqual(browserErrors, []);
    },
};

/** Runs in the page. The cards that overflow if their numbers have eight digits. */
function overflowingCards() {
    return [...document.querySelectorAll('#members .card')].filter(card => {
        const figures = [...card.querySelectorAll('dd')].filter(dd => /^\d+$/.test(dd.textContent));
        const before = figures.map(dd => dd.textContent);
        figures.forEach(dd => dd.textContent = '12345678');
        const overflows = card.scrollWidth > card.clientWidth;
        figures.forEach((dd, i) => dd.textContent = before[i]);
        return overflows;
    }).map(card => card.textContent);
}

/** Runs in the page. The cells whose text reaches into the next column. */
function overflowingCells() {
    return [...document.querySelectorAll('.figures :is(th, td)')].filter(one => one.scrollWidth > one.clientWidth).map(one => one.textContent);
}

/** The text of the first event of a member's stream. */
async function firstFrame(url) {
    const abort = new AbortController();
    const response = await fetch(`${url}/v1/live`, {signal: abort.signal});
    let text = '';
    for await (const part of response.body.pipeThrough(new TextDecoderStream())) {
        text += part;
        if (text.includes('\n\n')) {
            break;
        }
    }
    abort.abort();
    return text.slice(0, text.indexOf('\n\n'));
}

/** Runs in the page. Texts whose contrast with their background is below 4.5:1 (WCAG 2.2, 1.4.3). */
function poorContrasts() {
    const parse = colour => colour.match(/[\d.]+/g).map(value => colour.startsWith('color(srgb') ? 255 * value : Number(value));
    const light = ([r, g, b]) => [r, g, b].map(v => v / 255).map(v => v <= 0.04045 ? v / 12.92 : ((v + 0.055) / 1.055) ** 2.4)
        .reduce((sum, v, i) => sum + v * [0.2126, 0.7152, 0.0722][i], 0);
    const background = element => {
        for (let at = element; at; at = at.parentElement) {
            const colour = parse(getComputedStyle(at).backgroundColor);
            if (colour.length === 3 || colour[3] > 0) {
                return colour;
            }
        }
        return [255, 255, 255];
    };
    const behind = element => element.matches('.node .id, .node .crown')
        ? parse(getComputedStyle(element.parentElement.querySelector('.body')).fill) : background(element);
    const foreground = element => parse(element instanceof SVGElement ? getComputedStyle(element).fill : getComputedStyle(element).color);
    const poor = new Set();
    for (const element of document.querySelectorAll('body *')) {
        const hasText = [...element.childNodes].some(n => n.nodeType === Node.TEXT_NODE && n.data.trim() !== '');
        if (!hasText || element.closest('noscript, .dot') || element.getClientRects().length === 0) {
            continue;
        }
        const [a, b] = [light(foreground(element)), light(behind(element))].sort((x, y) => y - x);
        const ratio = (a + 0.05) / (b + 0.05);
        if (ratio < 4.5) {
            poor.add(`${element.tagName} ${element.getAttribute('class')}: ${ratio.toFixed(2)}`);
        }
    }
    return [...poor];
}

let status = 0;
for (const [what, check] of Object.entries(checks)) {
    const start = performance.now();
    try {
        await check();
        console.log(`ok ${what} (${Math.round(performance.now() - start)} ms)`);
    } catch (error) {
        console.log(`NOT OK ${what}\n${error.stack}\n${browserErrors.join('\n')}`);
        await current?.screenshot({path: join(folder, 'failed.png'), fullPage: true});
        status = 1;
        break;
    }
}
await browser.close();
rmSync(profile, {recursive: true, force: true});
process.exit(status);
