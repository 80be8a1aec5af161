// This file is only compiled. TypeScript rejects it if the declarations of the package are ES modules.
import wherry = require('wherry');
import api = require('wherry/api');
import client = require('wherry/client');

void wherry.startCluster().then((cluster) => new client.Informer<api.Pod>(cluster.client, api.pods));
