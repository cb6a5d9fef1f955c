; Puts the console launcher on the user's PATH. PowerShell edits the value, because NSIS truncates long strings.
!macro editPath ACTION
  nsExec::ExecToLog '"$SYSDIR\WindowsPowerShell\v1.0\powershell.exe" -NoProfile -NonInteractive -ExecutionPolicy Bypass -File "$INSTDIR\resources\edit-path.ps1" ${ACTION}'
  Pop $0
  StrCmp $0 "0" +2
  MessageBox MB_OK|MB_ICONEXCLAMATION "Could not ${ACTION} $INSTDIR\resources\bin in your PATH ($0). Edit the variable in the Windows settings." /SD IDOK
  ; HWND_BROADCAST and WM_SETTINGCHANGE: Explorer then gives new terminals the new value.
  SendMessage 0xFFFF 0x001A 0 "STR:Environment" /TIMEOUT=5000
!macroend

!macro customInstall
  !insertmacro editPath add
!macroend

!macro customUnInstall
  !insertmacro editPath remove
!macroend
