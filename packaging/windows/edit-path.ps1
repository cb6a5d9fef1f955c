# Adds the directory of the console launcher to the user's PATH, or removes it.
param([ValidateSet('add', 'remove')][string]$Action)
$ErrorActionPreference = 'Stop'

$directory = Join-Path $PSScriptRoot 'bin'
$key = [Microsoft.Win32.Registry]::CurrentUser.CreateSubKey('Environment')
# Read the raw value, so that entries such as %USERPROFILE%\bin are not expanded.
$path = $key.GetValue('Path', '', 'DoNotExpandEnvironmentNames')
$entries = @($path -split ';' | Where-Object { $_ -ne '' -and $_ -ne $directory })
if ($Action -eq 'add') { $entries += $directory }
$key.SetValue('Path', ($entries -join ';'), 'ExpandString')
