// One table, in the structure in which office programs put it on the clipboard: a bold, yellow, bordered "Item".

export const TABLES = {
  Excel: `<html xmlns:x="urn:schemas-microsoft-com:office:excel"><head><meta name=ProgId content=Excel.Sheet>
<link id=Main-File rel=Main-File href="file:///C:/Temp/msohtmlclip1/01/clip.htm"><style>
<!--table {mso-displayed-decimal-separator:"\\.";}
@page {margin:.75in .7in;}
.xl65 {font-weight:700; border:.5pt solid windowtext; background:yellow; mso-pattern:black none;}
td {color:black; font-size:11.0pt; font-weight:400; font-family:Calibri, sans-serif; border:none; white-space:nowrap;}
--></style></head><body link="#0563C1">
<table border=0 cellpadding=0 cellspacing=0 width=128 style='border-collapse:\r\n collapse;width:96pt'>
<!--StartFragment--><col width=64 span=2 style='width:48pt'>
<tr height=20><td class=xl65>Item</td><td class=xl65 style='border-left:none'>Price</td></tr>
<tr height=20><td>Desk</td><td align=right x:num>1,499.00</td></tr><!--EndFragment--></table></body></html>`,

  Word: `<html xmlns:o="urn:schemas-microsoft-com:office:office"><head><meta name=ProgId content=Word.Document>
<!--[if gte mso 9]><xml><w:WordDocument><w:View>Normal</w:View></w:WordDocument></xml><![endif]-->
<style><!-- /* Style Definitions */ p.MsoNormal, li.MsoNormal {margin:0cm; font-family:"Aptos",sans-serif;} --></style>
<!--[if gte mso 10]><style>table.MsoTableGrid {border:solid windowtext 1.0pt;}</style><![endif]-->
</head><body lang=EN-GB style='tab-interval:36.0pt'><!--StartFragment-->
<table class=MsoTableGrid border=1 cellspacing=0 cellpadding=0 style='border-collapse:collapse;border:none'>
<tr><td width=156 valign=top style='border:solid windowtext 1.0pt;background:yellow;padding:0cm 5.4pt'>
<p class=MsoNormal><b>Item<o:p></o:p></b></p></td><td><p class=MsoNormal>Price<o:p></o:p></p></td></tr>
<tr><td><p class=MsoNormal>Desk<o:p></o:p></p></td><td><p class=MsoNormal>1,499.00<o:p></o:p></p></td></tr>
</table><!--EndFragment--></body></html>`,

  "Google Sheets": `<meta charset='utf-8'><google-sheets-html-origin>
<style type="text/css"><!--td {border: 1px solid #cccccc;}br {mso-data-placement:same-cell;}--></style>
<table xmlns="http://www.w3.org/1999/xhtml" cellspacing="0" cellpadding="0" dir="ltr" border="1" data-sheets-root="1"
style="table-layout:fixed;font-size:10pt;width:0px;border-collapse:collapse;border:none">
<colgroup><col width="100"/><col width="100"/></colgroup><tbody>
<tr><td style="overflow:hidden;background-color:#ffff00;font-weight:bold;">Item</td><td>Price</td></tr>
<tr><td>Desk</td><td data-sheets-formula="=R[0]C[1]*2">1,499.00</td></tr></tbody></table>`,

  LibreOffice: `<!DOCTYPE html><html><head><title></title><meta name="generator" content="LibreOffice 24.8"/>
<style type="text/css">body,div,table,tr,th,td,p { font-family:"Liberation Sans"; font-size:x-small }
a.comment-indicator:hover + comment { display:block; } comment { display:none; }</style></head><body>
<table cellspacing="0" border="0"><colgroup span="2" width="85"></colgroup>
<tr><td style="border-top: 1px solid #000000" height="17" bgcolor="#FFFF00"><b>Item</b></td><td>Price</td></tr>
<tr><td>Desk</td><td align="right" sdval="1499" sdnum="1033;"><a class="comment-indicator"></a>
<comment>We would accept less</comment>1,499.00</td></tr></table></body></html>`,
};
