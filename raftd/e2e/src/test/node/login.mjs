// Checks the login of raftd's page in a real browser, on a cluster of 'raftctl dev --tls'; see PageIT.
//
//     node login.mjs BROWSER BIN DATA FOLDER
//
// The first check that fails ends the script with status 1. Screenshots are written to the folder.

import assert from 'node:assert/strict';
import {execFileSync, spawn} from 'node:child_process';
import {once} from 'node:events';
import {readFileSync} from 'node:fs';
import {join} from 'node:path';
import {createInterface} from 'node:readline';
import {chromium} from 'playwright-core';
import {shows} from './views.mjs';

const [, , executablePath, bin, data, folder] = process.argv;
const TIMEOUT_MILLIS = 60_000;
const certs = join(data, 'certs');

const dev = spawn(join(bin, 'raftctl'), ['dev', '--tls', '--members', '2', '--data-dir', data], {stdio: ['pipe', 'pipe', 'inherit']});
const output = createInterface({input: dev.stdout})[Symbol.asyncIterator]();

/** Runs a command that prints one line. */
async function raftctl(command) {
    dev.stdin.write(`${command}\n`);
    assert.equal((await output.next()).done, false, command);
}

async function open(browser, urls, client) {
    const clientCertificates = urls.map(origin => ({origin, certPath: join(certs, `${client}.crt`), keyPath: join(certs, `${client}.key`)}));
    const context = await browser.newContext({ignoreHTTPSErrors: true, clientCertificates});
    context.setDefaultTimeout(TIMEOUT_MILLIS);
    const page = await context.newPage();
    await page.goto(urls[0]);
    return page;
}

async function logIn(page, user, password) {
    await page.getByLabel('User').fill(user);
    await page.getByLabel('Password').fill(password);
    await page.getByRole('button', {name: 'Log in'}).click();
}

function reason(page, text) {
    return page.locator('#login-reason').filter({hasText: text}).waitFor();
}

async function showsTheCluster(page) {
    await page.locator('body:not(.locked)').waitFor().catch(async () => assert.fail(await page.locator('#login-reason').textContent()));
    await page.locator('#summary').filter({hasText: '2 of 2 members connected'}).waitFor();
    await page.locator('#raft-tab').click();
    await page.locator('#members .card:is(.leader, .follower)').nth(1).waitFor();
    await page.locator('#index').fill('3');
    await page.locator('#journey-form button').click();
    await page.locator('#journey-summary').filter({hasNotText: /Click an entry|not available/}).waitFor();
    assert.equal(await page.locator('#login').isVisible(), false);
}

/** The user may read the 500 keys with the prefix team/config/setting-, and the key team/motto. */
async function checkPartlyReadableFolders(page) {
    const tree = page.locator('#tree');
    await shows(page, '#tree > .hint', 'Only the keys that you may read');
    await shows(page, '#tree button', /^team\/501$/);
    await tree.getByText('team/').click();
    await tree.getByText('motto').click();
    await shows(page, '#value-text', 'onward');
    await tree.getByText('config/').click();
    for (let shown = 100; shown < 500; shown += 100) {
        await tree.getByText('setting-').nth(shown - 1).waitFor();
        await tree.getByRole('button', {name: 'Show more'}).click();
    }
    await tree.getByText('setting-').nth(499).waitFor();
    assert.equal(await tree.getByRole('button', {name: 'Show more'}).count(), 0);
    await tree.getByText('app/').scrollIntoViewIfNeeded();
    await page.screenshot({path: join(folder, 'permissions.png')});
    await page.locator('#filter').fill('hidden/');
    await shows(page, '#tree', /^No keys that you may read.$/);
    await page.locator('#filter').fill('app/');
    await shows(page, '#tree', /^colour$/);
    await page.locator('#filter').fill('');
}

/** The user may read the prefix app/ and some other keys, and write nothing. */
async function checkLimitedUser(page) {
    await shows(page, '#summary', '2 of 2 members connected');
    await shows(page, '#space-rows', 'config/');
    await shows(page, '#space-hint', 'Only the keys that you may read');
    await shows(page, '#clients-hint', 'that you may read');
    await shows(page, '#client-rows', 'root');
    assert.doesNotMatch(await page.locator('body').textContent(), /secret/);
    await page.locator('#keys-tab').click();
    await checkPartlyReadableFolders(page);
    await page.locator('#tree').getByText('app/').click();
    await page.locator('#tree').getByText('colour').click();
    await shows(page, '#value-text', 'red');
    assert.doesNotMatch(await page.locator('body').textContent(), /secret/);
    await page.locator('#delete').click();
    await page.locator('#editor-submit').click();
    await shows(page, '#editor-error', /lacks WRITE.* Nothing was written/);
    await page.locator('#editor-cancel').click();
    await page.locator('#raft-tab').click();
    await reason(page, 'user "<b>eve</b>" lacks role root');
}

/** The status of a request with this token on each member. */
function statuses(page, urls, token) {
    return Promise.all(urls.map(async url => (await page.request.get(`${url}/v1/kv?prefix=app/`, {headers: {Authorization: token}})).status()));
}

async function checkPassword(page, urls) {
    const requested = [];
    page.on('request', request => requested.push(request.url()));
    await reason(page, 'requires a login');
    assert.equal(await page.locator('main').isVisible(), false);

    await logIn(page, 'root', 'wrong');
    await reason(page, 'The login failed');
    await logIn(page, '<b>eve</b>', 'eve');
    await checkLimitedUser(page);
    await page.screenshot({path: join(folder, 'login.png')});

    await logIn(page, 'root', 'first');
    await showsTheCluster(page);
    await page.reload();
    await showsTheCluster(page);
    const {token} = JSON.parse(await page.evaluate(() => sessionStorage.getItem('raftd-login')));
    assert.deepEqual(requested.filter(url => url.includes(token)), []);
    assert.deepEqual(await page.context().cookies(), []);

    await raftctl('user passwd root --new-user-password second');
    await reason(page, 'The login has expired');
    await logIn(page, 'root', 'second');
    await showsTheCluster(page);

    const last = JSON.parse(await page.evaluate(() => sessionStorage.getItem('raftd-login'))).token;
    assert.deepEqual(await statuses(page, urls, last), [200, 200]);
    assert.deepEqual(requested.filter(url => !url.startsWith(`${urls[0]}/`)), []);

    await page.route('**/v1/logout', route => route.abort(), {times: 1});
    await page.getByRole('button', {name: 'Log out root'}).click();
    await reason(page, 'The logout failed');
    await page.getByRole('button', {name: 'Log out root'}).click();
    await reason(page, 'requires a login');
    assert.deepEqual(await statuses(page, urls, last), [401, 401]);
    assert.equal(await page.evaluate(() => sessionStorage.length), 0);
}

const browser = await chromium.launch({executablePath, args: ['--no-sandbox', '--disable-gpu', '--disable-quic', '--no-first-run',
    '--disable-background-networking', '--disable-component-update', '--disable-sync']});
try {
    for (const command of ['user add root:first', 'user add \'<b>eve</b>:eve\'', 'role add app', 'role grant-permission app read app/ --prefix',
        'user grant-role \'<b>eve</b>\' app', 'auth enable', 'put app/colour red', 'put secret/plan x', 'put team/config/secret x',
        'role grant-permission app read team/config/setting- --prefix', 'role grant-permission app read team/motto', 'put team/motto onward',
        ...Array.from({length: 500}, (_, i) => `put team/config/setting-${i} x`)]) {
        await raftctl(command);
    }
    execFileSync(join(bin, 'raftd'), ['certs', '--dir', certs, '--anonymous-client', 'browser']);
    const urls = /RAFTCTL_ENDPOINTS=(.*)/.exec(readFileSync(join(data, 'env'), 'utf8'))[1].split(',');
    await showsTheCluster(await open(browser, urls, 'root'));
    await checkPassword(await open(browser, urls, 'browser'), urls);
} finally {
    await browser.close();
    dev.stdin.end();
    await once(dev, 'exit');
}
