// Pages are not part of the code that shows the first rows. They are loaded when the window is idle, because React holds
// back a page for 300 ms once it has shown a placeholder for it.
import { lazy, useState, type ComponentType, type ReactElement } from "react";

const waitingLoads: (() => Promise<unknown>)[] = [];

/** Like `lazy`, but the component does not suspend if `loadWhenIdle` has loaded it. */
export function loadLater<Props extends object>(load: () => Promise<ComponentType<Props>>): ComponentType<Props> {
  let loaded: ComponentType<Props> | undefined;
  const loadAndKeep = async (): Promise<{ default: ComponentType<Props> }> => ({ default: (loaded = await load()) });
  const Suspending = lazy(loadAndKeep);
  waitingLoads.push(loadAndKeep);
  return function LoadedLater(props: Props): ReactElement {
    // A change of the component would discard its state.
    const [Component] = useState<ComponentType<Props>>(() => loaded ?? Suspending);
    return <Component {...props} />;
  };
}

/** Loads the waiting components one by one, including those that a loaded one adds. */
export async function loadWhenIdle(): Promise<void> {
  for (const load of waitingLoads) {
    await new Promise((resolve) => requestIdleCallback(resolve));
    await load();
  }
}
