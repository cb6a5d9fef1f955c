import { contextBridge, ipcRenderer } from "electron";
import { ipcEventChannelName, eventNames, ipcRequestChannelName, requestNames } from "../contract/ipc/channel-names";

/**
 * The request functions exposed to the renderer, one per IPC request name. They wrap ipcRenderer so that the renderer
 * never gets an Electron object.
 */
const request = Object.fromEntries(
  requestNames.map((name) => [
    name,
    (argument: unknown): Promise<unknown> => ipcRenderer.invoke(ipcRequestChannelName, name, argument),
  ]),
);
const on = Object.fromEntries(
  eventNames.map((name) => [
    name,
    (listener: (payload: unknown) => void): (() => void) => {
      const handleEvent = (_event: unknown, eventName: unknown, payload: unknown): void => {
        if (eventName === name) listener(payload);
      };
      ipcRenderer.on(ipcEventChannelName, handleEvent);
      return () => void ipcRenderer.removeListener(ipcEventChannelName, handleEvent);
    },
  ]),
);

contextBridge.exposeInMainWorld("evenkeel", { request, on });
