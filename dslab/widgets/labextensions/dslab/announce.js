// Marks each request to run code, so that `has_extension` in dslab/host.py knows which buttons the student has.
// A mark on the request outlives a restart of the kernel, and says nothing about another editor on the same kernel.

/** @type {import("./cells.js").Feature} */
export function activate({ onNotebook }) {
  onNotebook(({ sessionContext }) => {
    const mark = () => {
      const kernel = sessionContext.session?.kernel;
      if (!kernel) return;
      const send = kernel.requestExecute.bind(kernel);
      /** @type {(content: object, disposeOnDone?: boolean, metadata?: object) => any} */
      const sendMarked = (content, disposeOnDone, metadata) =>
        send(content, disposeOnDone, { ...metadata, dslab_extension: true });
      kernel.requestExecute = sendMarked;
    };
    sessionContext.kernelChanged.connect(mark);
    mark();
  });
}
