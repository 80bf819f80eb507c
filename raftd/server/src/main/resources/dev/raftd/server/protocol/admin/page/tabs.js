// The tabs. The fragment of the URL names the tab and its selection, such as #keys/app%2fcolor, so that links and Back work.

import {viewChanged} from './api.js';
import {fromUrl, toUrl} from './bytes.js';
import {attribute, byId} from './dom.js';

const TABS = ['overview', 'keys', 'raft'];

export function keyLink(path) {
    return `#keys/${toUrl(path)}`;
}

export function folderLink(prefix) {
    return `#keys/${toUrl(prefix)}/`;
}

export function journeyLink(revision) {
    return `#raft/${revision}`;
}

/** @param onShow called with the tab's name, the selected key, prefix or revision, and whether that is a prefix */
export function connectTabs(onShow) {
    const show = () => {
        const [name, path = '', folderMark] = location.hash.slice(1).split('/');
        const current = TABS.includes(name) ? name : TABS[0];
        for (const tab of TABS) {
            byId(`${tab}-view`).hidden = tab !== current;
            attribute(byId(`${tab}-tab`), 'aria-current', tab === current ? 'page' : null);
        }
        onShow(current, fromUrl(path), folderMark !== undefined);
        viewChanged();
    };
    addEventListener('hashchange', show);
    byId('skip').addEventListener('click', event => {
        event.preventDefault();
        document.querySelector('main').focus();
    });
    show();
}
