import { render } from 'preact';
import 'uplot/dist/uPlot.min.css';
import './console.css';
import './app/frame.css';
import './migrations/migrations.css';
import './overview/overview.css';
import './use/use.css';
import './views.css';
import './signals/components';
import { finishSignOn } from './api/signOn';
import { App } from './app/App';
import { labelNarrowTables } from './app/narrowTables';
import { watchCluster } from './app/state';

const root = document.getElementById('app');
if (root) {
  void finishSignOn().then(() => {
    watchCluster();
    labelNarrowTables(root);
    render(<App />, root);
  });
}
