/** A reporter that ends the run at the first failed test. Jest's `--bail` would first finish the file, whose other tests may each wait for their timeout. */
module.exports = class FirstFailure {
  onTestCaseResult(_test, { status, failureMessages }) {
    if (status !== 'failed') return;
    console.error(`First failure: ${failureMessages[0].split('\n', 1)[0]}`);
    process.exit(1);
  }
};
