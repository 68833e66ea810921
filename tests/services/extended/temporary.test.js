/** The temporary node of the packages for PHP and Python. scripts/test-packages.sh runs it in PHPUnit and pytest. */

import { needs } from '../../support/needs.js';
import { testTemporaryNode } from '../support/temporary.js';

const PHP = String.raw`
require 'php/autoload.php';

$node = Hongyan\TemporaryNode::start(...json_decode(getenv('OPTIONS'), true));
echo json_encode(['url' => $node->backend->url, 'data' => $node->data]), "\n";
if (stream_get_contents(STDIN) === 'stop') {
    $node->stop();
    $node->stop();
    echo file_exists($node->data) ? "kept\n" : "deleted\n";
}`;

const PYTHON = `
import json, os, sys
sys.path.insert(0, "python/src")
from hongyan.testing import start_node

node = start_node(**json.loads(os.environ["OPTIONS"]))
print(json.dumps({"url": node.backend.url, "data": node.data}), flush=True)
if sys.stdin.read() == "stop":
    node.stop()
    node.stop()
    print("kept" if os.path.exists(node.data) else "deleted")`;

testTemporaryNode('PHP', { command: ['php', '-r', PHP], skip: needs('php') });
testTemporaryNode('Python', { command: ['python3', '-W', 'error', '-c', PYTHON], skip: needs('python3') });
