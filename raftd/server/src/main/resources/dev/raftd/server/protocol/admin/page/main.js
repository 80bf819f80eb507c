// Connects the parts. In the Raft tab, the stream updates the model, and the views redraw at most once per animation frame. The other
// tabs poll while they are displayed.

import {viewChanged} from './api.js';
import {Charts} from './charts.js';
import {Clients} from './clients.js';
import {Cards, Picture} from './cluster.js';
import {Editor} from './editor.js';
import {Events} from './events.js';
import {Health} from './health.js';
import {Incidents} from './incidents.js';
import {Journey} from './journey.js';
import {KeyPanel} from './key.js';
import {LoginForm} from './login.js';
import {Logs} from './logs.js';
import {Messages} from './messages.js';
import {Model} from './model.js';
import {connectSettings} from './settings.js';
import {Space} from './space.js';
import {RaftStream} from './streams.js';
import {connectTabs, keyLink} from './tabs.js';
import {Tree} from './tree.js';

const model = new Model();
let drawRequest = 0;

function draw() {
    drawRequest = 0;
    picture.draw(model);
    cards.draw(model);
    logs.draw(model);
}

function requestDraw() {
    drawRequest ||= requestAnimationFrame(draw);
}

const picture = new Picture(requestDraw);
const cards = new Cards();
const events = new Events();
const messages = new Messages(model, picture);
const logs = new Logs(draw, index => journey.show(index));
const journey = new Journey(index => logs.select(index));

connectSettings(paused => model.pause(paused));
model.addEventListener('change', requestDraw);
model.addEventListener('frame', ({detail}) => messages.add(detail));
model.addEventListener('event', ({detail}) => events.add(detail));

const login = new LoginForm();
new RaftStream(model, login);
new Health(login);
const charts = new Charts();
new Incidents(charts);
new Space(charts);
new Clients();

const tree = new Tree();
const panel = new KeyPanel(new Editor(key => {
    location.hash = keyLink(key);
    viewChanged();
}));

connectTabs((tab, path, isPrefix) => {
    if (tab === 'keys') {
        tree.reveal(path, isPrefix);
        panel.select(isPrefix ? '' : path);
    } else if (tab === 'raft' && /^\d+$/.test(path)) {
        journey.showRevision(path);
    }
});
