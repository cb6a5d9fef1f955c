@echo off
rem The evenkeel command on Windows. A shell does not wait for a GUI program, but a batch file does.
rem Without "--", Electron exits when an argument follows one that looks like a URL, such as SHA256:...
if [%1]==[] (
  start "" "%~dp0..\..\Evenkeel.exe"
  exit /b 0
)
"%~dp0..\..\Evenkeel.exe" --log-level=3 --evenkeel-command -- %*
exit /b %errorlevel%
