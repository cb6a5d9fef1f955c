// Keeps what a user has typed but not saved, for as long as the window is open.
import { create } from "zustand";

const useDrafts = create<Readonly<Record<string, string>>>(() => ({}));

export function useDraft(key: string): readonly [string, (text: string) => void] {
  return [useDrafts((drafts) => drafts[key] ?? ""), (text) => useDrafts.setState({ [key]: text })];
}
