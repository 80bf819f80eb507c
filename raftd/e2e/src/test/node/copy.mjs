// Checks the page of a copy in a real browser; see PageIT.
//
//     node copy.mjs BROWSER URL SOURCE_DATA FOLDER
//
// The first check that fails ends the script with status 1. Screenshots are written to the folder.

import {renameSync} from 'node:fs';
import {join} from 'node:path';
import {createInterface} from 'node:readline';
import {chromium} from 'playwright-core';
import {shows} from './views.mjs';

const [, , executablePath, url, sourceData, folder] = process.argv;
const TIMEOUT_MILLIS = 60_000;
const input = createInterface({input: process.stdin});
const answers = input[Symbol.asyncIterator]();

async function source(command) {
    console.log(`@${command} 1`);
    await answers.next();
}

const browser = await chromium.launch({executablePath, args: ['--no-sandbox', '--disable-gpu', '--disable-quic', '--no-first-run',
    '--disable-background-networking', '--disable-component-update', '--disable-sync']});
try {
    const page = await browser.newPage();
    page.setDefaultTimeout(TIMEOUT_MILLIS);
    await page.goto(url);
    await shows(page, '#summary', /read-only copy of http:\S+, lag \d+ ms/);
    await fetch(`${url}/v1/follow/forward`, {method: 'POST'});
    await shows(page, '#summary', /forwarding copy of http:\S+, lag \d+ ms/);
    await fetch(`${url}/v1/follow/forward?off=true`, {method: 'POST'});

    await source('kill');
    await shows(page, '#health.warning', 'Copying from the source fails');
    await shows(page, '#summary', /lag \d+ s/);
    await page.locator('#keys-tab').click();
    await page.locator('#tree').getByText('colour').click();
    await shows(page, '#value-text', 'red');
    await shows(page, '#revision-rows', 'version 1, current');
    await page.screenshot({path: join(folder, 'copy-keys.png')});
    await page.locator('#delete').click();
    await page.locator('#editor-submit').click();
    await shows(page, '#editor-error', 'read-only copy');
    await page.locator('#editor-cancel').click();

    renameSync(sourceData, `${sourceData}.lost`);
    await source('start');
    await page.locator('#overview-tab').click();
    await shows(page, '#health.bad', 'The copy has stopped');
    await shows(page, '#summary', 'stopped at revision 2');
    await page.screenshot({path: join(folder, 'copy-stopped.png')});
} finally {
    await browser.close();
    input.close();
}
