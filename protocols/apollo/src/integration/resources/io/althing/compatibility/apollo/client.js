// The package ctrip-apollo, which cannot sign requests. See ApolloLanguagesTest for the steps.
const apollo = require('ctrip-apollo');

const namespace = apollo({host: process.argv[2], appId: 'orders'}).namespace();
namespace.on('change', ({newValue}) => console.log(`timeout=${newValue}`));
namespace.ready().then(() => console.log(`timeout=${namespace.get('timeout')}`));
